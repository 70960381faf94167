package dev.balsa.proxy.http;

import dev.balsa.proto.acl.User;
import dev.balsa.proxy.frontend.Frontend;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.util.NetUtil;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Access control for the console. A browser runs untrusted pages that can reach whatever its user can reach. The
 * request must therefore come from the console's own origin under an allowed host name, and no password may cross the
 * network in plaintext. Immutable.
 */
final class ConsoleGuard {
    private final HttpConfig config;

    ConsoleGuard(HttpConfig config) {
        this.config = config;
    }

    /** Validates the Host header against DNS rebinding. Returns the error response, or null if it is allowed. */
    @Nullable Answer page(HttpHeaders headers) {
        List<String> hosts = headers.getAll(HttpHeaderNames.HOST);
        if (hosts.size() != 1) {
            return Answer.of(400, "a request must have exactly one Host header");
        }
        String name = name(hosts.getFirst());
        return isAddress(name) || name.equals("localhost") || config.hosts().contains(name) ? null
                : Answer.of(403,
                        "this host name is not allowed for the console: add it to http-hosts, or use an IP address");
    }

    /**
     * Returns the error response if commands are not accepted from this page, otherwise null.
     *
     * @param local true if the browser is on this machine
     */
    @Nullable Answer commands(HttpHeaders headers, boolean local, Frontend frontend) {
        Answer foreign = page(headers);
        if (foreign != null) {
            return foreign;
        }
        if (!isOwnPage(headers)) {
            return Answer.of(403, "only the console's own page may connect");
        }
        User user = frontend.users().defaultAccount().user();
        if (user.enabled() && user.noPassword() && (!local || isHandedOn(headers))) {
            return Answer.of(403, "without a password the console accepts local connections only: set requirepass, "
                    + "or open it through ssh -L");
        }
        return local || config.tls() || config.plain() ? null
                : Answer.of(403, "a password would cross the network in plaintext: set http-tls yes, "
                        + "or http-allow-plaintext-auth yes if a reverse proxy terminates TLS");
    }

    /** Returns whether the request has the headers of a reverse proxy. */
    private static boolean isHandedOn(HttpHeaders headers) {
        return headers.contains("x-forwarded-for") || headers.contains("forwarded") || headers.contains("via");
    }

    /** The browser sets the Origin header, and a page cannot forge it. */
    private static boolean isOwnPage(HttpHeaders headers) {
        String origin = headers.get(HttpHeaderNames.ORIGIN, "");
        String host = headers.get(HttpHeaderNames.HOST, "");
        return origin.equalsIgnoreCase("http://" + host) || origin.equalsIgnoreCase("https://" + host);
    }

    /** Returns the host name without the port and without IPv6 brackets. */
    private static String name(String host) {
        int end = host.startsWith("[") ? host.indexOf(']') : host.indexOf(':');
        String name = end < 0 ? host : host.substring(0, end);
        return (name.startsWith("[") ? name.substring(1) : name).toLowerCase(Locale.ROOT);
    }

    private static boolean isAddress(String name) {
        return NetUtil.isValidIpV4Address(name) || NetUtil.isValidIpV6Address(name);
    }
}
