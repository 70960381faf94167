package dev.balsa.node.source;

import dev.balsa.node.client.ConnectOptions;
import dev.balsa.node.client.Endpoint;
import dev.balsa.node.client.RespClient;
import dev.balsa.proto.error.UserError;
import dev.balsa.proto.resp.RespReply;
import java.io.IOException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.security.cert.CertificateException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLHandshakeException;

/**
 * The address of a Redis server: {@code redis://[user@]host[:port]}, or {@code rediss://} for TLS. Immutable.
 *
 * @param user empty for the default user
 */
public record SourceAddress(String host, int port, String user, boolean tls) {
    /** The environment variable that holds the password, because other users can read a command line. */
    public static final String PASSWORD = "BALSA_SOURCE_PASSWORD";

    private static final int PORT = 6379;

    /** {@link java.net.URI} rejects host names with an underscore. A database number is ignored: all are migrated. */
    private static final Pattern URL = Pattern.compile("(?i)redis(?<tls>s)?://(?:(?<user>.*)@)?"
            + "(?<host>[\\w.-]+|\\[[0-9a-f:.]+])(?::(?<port>[0-9]{1,5}))?(?:/[0-9]*)?");

    private static final int PORT_MAX = 65_535;

    /** @throws UserError if the text is not a valid address */
    public static SourceAddress parse(String text) {
        Matcher url = URL.matcher(text);
        boolean matches = url.matches();
        String user = matches && url.group("user") != null ? url.group("user") : "";
        if (user.contains(":")) {
            throw new UserError("other users can read a password on the command line: remove it from the address, and"
                    + " set the environment variable " + PASSWORD);
        }
        int port = matches && url.group("port") != null ? Integer.parseInt(url.group("port")) : PORT;
        if (!matches || port > PORT_MAX || user.matches(".*%(?![0-9a-fA-F]{2}).*")) {
            throw new UserError("invalid Redis address: use redis://host:port, or rediss:// for TLS");
        }
        return new SourceAddress(
                url.group("host"),
                port,
                URLDecoder.decode(user.replace("+", "%2B"), StandardCharsets.UTF_8),
                url.group("tls") != null);
    }

    /** Returns the address of a Balsa cluster that serves as a source. */
    public static SourceAddress of(Endpoint at) {
        return new SourceAddress(
                at.host(), at.port(), at.access().user(), at.access().tls() != null);
    }

    /** Connects and logs in. A refusal names the source, because the target has credentials, too. */
    public RespClient open(ConnectOptions access, int timeoutMillis) throws IOException {
        try {
            return RespClient.open(toString(), access, timeoutMillis);
        } catch (UserError e) {
            throw refusal(String.valueOf(e.getMessage()));
        } catch (SSLHandshakeException e) {
            if (!(e.getCause() instanceof CertificateException)) {
                throw e;
            }
            throw new UserError("the certificate of the source " + this + " is not accepted (" + e.getMessage()
                    + "): use the host name in it, and --source-cacert for a private CA");
        }
    }

    /** Returns an error of the source with its remedy. */
    public UserError refusal(String error) {
        String remedy = error.matches("(WRONGPASS|NOAUTH) .*")
                ? " Check " + PASSWORD + " and the user in the address"
                : error.startsWith("NOPERM") ? ". Grant the ACL permissions listed in docs/guides/migrate.md" : "";
        return new UserError("the source " + this + " replied: " + error + remedy);
    }

    /** @throws UserError if the reply is an error */
    public RespReply ask(RespClient client, String... words) throws IOException {
        client.send(RespClient.words(words));
        return receive(client);
    }

    /** @throws UserError if the reply is an error */
    public RespReply receive(RespClient client) throws IOException {
        RespReply reply = client.receive();
        if (reply instanceof RespReply.Error(String line)) {
            throw refusal(line);
        }
        return reply;
    }

    @Override
    public String toString() {
        return host + ":" + port;
    }
}
