package dev.balsa.node.cli.remote;

import dev.balsa.node.client.ConnectOptions;
import dev.balsa.node.client.Endpoint;
import dev.balsa.proto.error.UserError;
import dev.balsa.proxy.tls.Tls;
import dev.balsa.proxy.tls.TlsConfig;
import dev.balsa.proxy.tls.TlsConfig.Identity;
import io.netty.handler.ssl.ClientAuth;
import java.io.IOException;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The authentication and TLS options of the tools, named as in redis-cli. */
public final class AccessOptions {
    /** The help of each option that takes the address of a cluster. */
    public static final String ADDRESS_HELP = "Address of any node or proxy of the cluster, or a redis:// or rediss://"
            + " URL (default: BALSA_ADDR, the address in /etc/balsa/balsa.conf or BALSA_CONFIG_FILE, or"
            + " 127.0.0.1:6379).";

    @Option(
            names = "--user",
            paramLabel = "NAME",
            description = "ACL user to authenticate as (default: the default user).")
    private String user = "";

    @Option(
            names = {"-a", "--pass", "--password"},
            defaultValue = "${env:REDISCLI_AUTH:-${env:BALSA_PASSWORD:-}}",
            paramLabel = "PASSWORD",
            description =
                    "Password of the user (default: the environment variable" + " REDISCLI_AUTH or BALSA_PASSWORD).")
    @SuppressWarnings("NullAway.Init")
    private String password;

    @Option(names = "--tls", description = "Connect with TLS. Every port that the command contacts must accept TLS.")
    private boolean tls;

    @Option(names = "--cert", paramLabel = "FILE", description = "Client certificate for TLS.")
    private String certFile = "";

    @Option(names = "--key", paramLabel = "FILE", description = "Private key for --cert.")
    private String keyFile = "";

    @Option(
            names = "--cacert",
            paramLabel = "FILE",
            description = "CA certificate for verifying the servers (default: Java's trust store).")
    private String caFile = "";

    @Option(
            names = "--cacertdir",
            paramLabel = "DIR",
            description = "Directory of CA certificates for verifying the servers.")
    private String caDirectory = "";

    @Option(names = "--insecure", description = "Do not verify the server's certificate.")
    private boolean insecure;

    /**
     * Combines an address with these options.
     *
     * @param address from the command line; if null, the environment or the local configuration file supplies it
     * @throws UserError if the address is invalid, the options conflict, or a file cannot be used
     */
    public Endpoint endpoint(@Nullable String address) {
        return endpoint(address, false);
    }

    /** @param sharesTls whether TLS options without --tls are meant for another server */
    public Endpoint endpoint(@Nullable String address, boolean sharesTls) {
        return endpoint(Location.of(address, System.getenv(), Location.PACKAGED_FILE), sharesTls);
    }

    Endpoint endpoint(Location at, boolean sharesTls) {
        String name = user.isEmpty() ? at.user() : user;
        String secret = !at.password().isEmpty()
                ? at.password()
                : password.isEmpty() && name.isEmpty() ? at.directive("requirepass") : password;
        if (!tls && !at.tls()) {
            if (hasUnusedTlsOptions() && !sharesTls) {
                throw new UserError("--cert, --key, --cacert, --cacertdir and --insecure require --tls");
            }
            return new Endpoint(at.address(), new ConnectOptions(name, secret, null));
        }
        boolean ownTrust = !(caFile + caDirectory).isEmpty();
        String ca = ownTrust ? caFile : at.directive("tls-ca-cert-file");
        String directory = ownTrust ? caDirectory : at.directive("tls-ca-cert-dir");
        String prefix = at.directive("tls-client-cert-file").isEmpty() ? "tls-" : "tls-client-";
        Identity identity = !(certFile + keyFile).isEmpty()
                ? new Identity(certFile, keyFile, "")
                : new Identity(
                        at.directive(prefix + "cert-file"),
                        at.directive(prefix + "key-file"),
                        at.directive(prefix + "key-file-pass"));
        return new Endpoint(
                at.address(),
                new ConnectOptions(
                        name,
                        secret,
                        context(identity, ca, directory, insecure),
                        (ca + directory).isEmpty() && !insecure));
    }

    /** Returns whether TLS options are given without {@code --tls}. */
    public boolean hasUnusedTlsOptions() {
        return !tls && (!(certFile + keyFile + caFile + caDirectory).isEmpty() || insecure);
    }

    /** Combines the TLS options with other credentials. */
    public ConnectOptions withTls(String otherUser, String otherPassword, boolean verifiesHost) {
        return new ConnectOptions(
                otherUser,
                otherPassword,
                context(certFile, keyFile, caFile, caDirectory, insecure),
                verifiesHost && !insecure);
    }

    /** @throws UserError if a file cannot be used */
    public static SSLContext context(
            String certFile, String keyFile, String caFile, String caDirectory, boolean insecure) {
        return context(new Identity(certFile, keyFile, ""), caFile, caDirectory, insecure);
    }

    private static SSLContext context(Identity identity, String caFile, String caDirectory, boolean insecure) {
        try {
            return Tls.forTools(
                    new TlsConfig(
                            identity,
                            Identity.NONE,
                            caFile,
                            caDirectory,
                            ClientAuth.NONE,
                            TlsConfig.PROTOCOLS,
                            TlsConfig.HANDSHAKE_TIMEOUT_MILLIS,
                            0),
                    insecure);
        } catch (IOException e) {
            throw new UserError(String.valueOf(e.getMessage()));
        }
    }
}
