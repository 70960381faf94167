package dev.balsa.node.migrate;

import dev.balsa.node.client.ConnectOptions;
import dev.balsa.node.client.RespClient;
import dev.balsa.proto.resp.RespReply;
import dev.balsa.proxy.config.UserError;
import java.io.IOException;
import java.net.URI;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.security.cert.CertificateException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLHandshakeException;

/**
 * A Redis by its address: {@code redis://[user@]host[:port]}, {@code rediss://} for TLS. Immutable.
 *
 * @param user empty: the default one
 */
public record SourceAddress(String host, int port, String user, boolean tls) {
    /** Where its password is: others can read a command line. */
    public static final String PASSWORD = "BALSA_SOURCE_PASSWORD";

    private static final int PORT = 6379;

    /** {@link java.net.URI} refuses host names with an underscore. A database number selects nothing: all move. */
    private static final Pattern URL = Pattern.compile("(?i)redis(?<tls>s)?://(?:(?<user>.*)@)?"
            + "(?<host>[\\w.-]+|\\[[0-9a-f:.]+])(?::(?<port>[0-9]{1,5}))?(?:/[0-9]*)?");
    private static final int PORT_MAX = 65_535;

    /** @throws UserError if it is none */
    public static SourceAddress parse(String text) {
        Matcher url = URL.matcher(text);
        boolean matches = url.matches();
        String user = matches && url.group("user") != null ? url.group("user") : "";
        if (user.contains(":")) {
            throw new UserError("others can read a password in a command line: leave it out of the address, and put it "
                    + "into the variable " + PASSWORD);
        }
        int port = matches && url.group("port") != null ? Integer.parseInt(url.group("port")) : PORT;
        if (!matches || port > PORT_MAX || user.matches(".*%(?![0-9a-fA-F]{2}).*")) {
            throw new UserError("this is no address of a Redis: use redis://host:port, or rediss:// for TLS");
        }
        return new SourceAddress(url.group("host"), port,
                URLDecoder.decode(user.replace("+", "%2B"), StandardCharsets.UTF_8), url.group("tls") != null);
    }

    /** Connects and logs in. A refusal names the source, because the target has credentials, too. */
    RespClient open(ConnectOptions access, int timeoutMillis) throws IOException {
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
    UserError refusal(String error) {
        String remedy = error.matches("(WRONGPASS|NOAUTH) .*") ? " Check " + PASSWORD + " and the user in the address"
                : error.startsWith("NOPERM") ? ". Grant the rights that docs/migration.md lists" : "";
        return new UserError("the source " + this + " says: " + error + remedy);
    }

    /** Returns the reply to a request. @throws UserError if it is an error */
    RespReply ask(RespClient client, String... words) throws IOException {
        client.send(RespClient.words(words));
        return receive(client);
    }

    /** Returns the next reply. @throws UserError if it is an error */
    RespReply receive(RespClient client) throws IOException {
        RespReply reply = client.receive();
        if (reply instanceof RespReply.Error(String line)) {
            throw refusal(line);
        }
        return reply;
    }

    /** {@code host:port}. */
    @Override
    public String toString() {
        return host + ":" + port;
    }
}
