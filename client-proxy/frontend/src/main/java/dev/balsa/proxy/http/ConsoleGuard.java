package dev.balsa.proxy.http;

import dev.balsa.proto.acl.User;
import dev.balsa.proxy.acl.Users;
import dev.balsa.proxy.frontend.Frontend;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Access control for the console. A browser runs untrusted pages that can reach whatever its user can reach. The
 * request must therefore come from the console's own origin under an allowed host name, and no password may cross the
 * network in plaintext. Immutable.
 */
final class ConsoleGuard {
    /** Headers that only a reverse proxy adds, besides those that begin with X-Forwarded. */
    private static final Set<String> OF_PROXIES = Set.of(
            "forwarded",
            "via",
            "x-real-ip",
            "x-client-ip",
            "true-client-ip",
            "cf-connecting-ip",
            "x-envoy-external-address");
    /** Headers that browsers send and scrapers do not. A page cannot suppress Accept-Language. */
    private static final List<String> OF_BROWSERS = List.of("accept-language", "origin", "referer", "sec-fetch-site");

    private final HttpConfig config;

    ConsoleGuard(HttpConfig config) {
        this.config = config;
    }

    /** Validates the Host header against DNS rebinding. Returns the error response, or null if it is allowed. */
    @Nullable
    Answer page(HttpHeaders headers) {
        List<String> hosts = headers.getAll(HttpHeaderNames.HOST);
        if (hosts.size() != 1) {
            return Answer.of(400, "a request must have exactly one Host header");
        }
        String name = name(hosts.getFirst());
        return isAddress(name) || name.equals("localhost") || config.hosts().contains(name)
                ? null
                : Answer.of(
                        403, "this host name is not allowed in a browser: add it to http-hosts, or use an IP address");
    }

    /** Like {@link #page}, for the paths that scrapers and probes request under any host name. */
    @Nullable
    Answer monitoring(HttpHeaders headers) {
        // Node.js sends Accept-Language and this header. A browser never sends it alone, and a page cannot set it.
        boolean library = headers.contains("sec-fetch-mode") && !headers.contains("sec-fetch-site");
        boolean browser = headers.get(HttpHeaderNames.USER_AGENT, "").startsWith("Mozilla/")
                || !library && OF_BROWSERS.stream().anyMatch(headers::contains);
        return browser ? page(headers) : null;
    }

    /**
     * Returns the error response if commands are not accepted from this page, otherwise null.
     *
     * @param local true if the connection comes from this machine, which includes a reverse proxy
     */
    @Nullable
    Answer commands(HttpHeaders headers, boolean local, Frontend frontend) {
        Answer foreign = page(headers);
        if (foreign != null) {
            return foreign;
        }
        if (!isOwnPage(headers)) {
            return Answer.of(403, "only the console's own page may connect");
        }
        if (frontend.users().state() == Users.State.UNKNOWN) {
            return Pages.USERS_UNCONFIRMED;
        }
        boolean direct = local && isDirect(headers);
        User user = frontend.users().defaultAccount().user();
        if (user.enabled() && user.noPassword()) {
            if (config.plain()) {
                return Answer.of(
                        403,
                        "without a password the console is closed, because http-allow-plaintext-auth "
                                + "declares a reverse proxy: set requirepass");
            }
            if (!direct) {
                return Answer.of(
                        403,
                        "without a password the console opens only on this machine, as localhost or "
                                + "127.0.0.1: set requirepass, or open it through ssh -L");
            }
        }
        boolean localTls = local && headers.get(HttpHeaderNames.ORIGIN, "").startsWith("https://");
        return direct || localTls || config.tls() || config.plain()
                ? null
                : Answer.of(
                        403,
                        "a password would cross the network in plaintext: set http-tls yes, "
                                + "or http-allow-plaintext-auth yes if a reverse proxy terminates TLS");
    }

    /**
     * Returns whether the browser itself has addressed the loopback interface. A reverse proxy need not add a header,
     * but a remote browser's origin, which the Host header has to match, is the address of that proxy.
     */
    private static boolean isDirect(HttpHeaders headers) {
        String name = name(headers.get(HttpHeaderNames.HOST, ""));
        InetAddress address = NetUtil.createInetAddressFromIpAddressString(name);
        boolean loopback = name.equals("localhost") || address != null && address.isLoopbackAddress();
        return loopback
                && headers.names().stream()
                        .map(header -> header.toLowerCase(Locale.ROOT))
                        .noneMatch(header -> header.startsWith("x-forwarded") || OF_PROXIES.contains(header));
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
