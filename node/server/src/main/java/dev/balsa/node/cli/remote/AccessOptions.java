package dev.balsa.node.cli.remote;

import dev.balsa.node.client.ConnectOptions;
import dev.balsa.proxy.config.UserError;
import dev.balsa.proxy.tls.Tls;
import dev.balsa.proxy.tls.TlsConfig;
import dev.balsa.proxy.tls.TlsConfig.Identity;
import io.netty.handler.ssl.ClientAuth;
import java.io.IOException;
import javax.net.ssl.SSLContext;
import picocli.CommandLine.Option;

/** The authentication and TLS options of the tools, named as in redis-cli. */
public final class AccessOptions {
    @Option(names = "--user", paramLabel = "NAME",
            description = "ACL user to authenticate as (default: the default user).")
    private String user = "";

    @Option(names = {"-a", "--pass", "--password"}, defaultValue = "${env:REDISCLI_AUTH:-${env:BALSA_PASSWORD:-}}",
            paramLabel = "PASSWORD", description = "Password of the user (default: the environment variable"
                    + " REDISCLI_AUTH or BALSA_PASSWORD).")
    @SuppressWarnings("NullAway.Init")
    private String password;

    @Option(names = "--tls", description = "Connect with TLS. Every port that the command contacts must accept TLS.")
    private boolean tls;

    @Option(names = "--cert", paramLabel = "FILE", description = "Client certificate for TLS.")
    private String certFile = "";

    @Option(names = "--key", paramLabel = "FILE", description = "Private key for --cert.")
    private String keyFile = "";

    @Option(names = "--cacert", paramLabel = "FILE",
            description = "CA certificate for verifying the servers (default: Java's trust store).")
    private String caFile = "";

    @Option(names = "--cacertdir", paramLabel = "DIR",
            description = "Directory of CA certificates for verifying the servers.")
    private String caDirectory = "";

    @Option(names = "--insecure", description = "Do not verify the server's certificate.")
    private boolean insecure;

    /** @throws UserError if the options conflict, or a file cannot be used */
    public ConnectOptions access() {
        if (!tls && hasUnusedTlsOptions()) {
            throw new UserError("--cert, --key, --cacert, --cacertdir and --insecure require --tls");
        }
        return tls ? withTls(user, password, (caFile + caDirectory).isEmpty() && !insecure) : withoutTls();
    }

    /** Returns whether TLS options are given without {@code --tls}. */
    public boolean hasUnusedTlsOptions() {
        return !tls && (!(certFile + keyFile + caFile + caDirectory).isEmpty() || insecure);
    }

    public ConnectOptions withoutTls() {
        return new ConnectOptions(user, password, null);
    }

    /** Combines the TLS options with other credentials. */
    public ConnectOptions withTls(String otherUser, String otherPassword, boolean verifiesHost) {
        return new ConnectOptions(otherUser, otherPassword, context(certFile, keyFile, caFile, caDirectory, insecure),
                verifiesHost && !insecure);
    }

    /** @throws UserError if a file cannot be used */
    public static SSLContext context(String certFile, String keyFile, String caFile, String caDirectory,
            boolean insecure) {
        try {
            return Tls.forTools(new TlsConfig(new Identity(certFile, keyFile, ""), Identity.NONE, caFile, caDirectory,
                    ClientAuth.NONE, TlsConfig.PROTOCOLS, TlsConfig.HANDSHAKE_TIMEOUT_MILLIS, 0), insecure);
        } catch (IOException e) {
            throw new UserError(String.valueOf(e.getMessage()));
        }
    }
}
