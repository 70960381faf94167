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
 * Who may open the console. A browser runs pages of anybody and can reach what its user can reach: so the page must be
 * ours, under a name that is ours, and no password is typed where others could read it. Immutable.
 */
final class ConsoleGuard {
    private final HttpConfig config;

    ConsoleGuard(HttpConfig config) {
        this.config = config;
    }

    /** Why the page is not for this browser; null: it is. A name that somebody else rules may point here, too. */
    @Nullable Answer page(HttpHeaders headers) {
        List<String> hosts = headers.getAll(HttpHeaderNames.HOST);
        if (hosts.size() != 1) {
            return Answer.of(400, "a request has one Host");
        }
        String name = name(hosts.getFirst());
        return isAddress(name) || name.equals("localhost") || config.hosts().contains(name) ? null
                : Answer.of(403, "the console is not opened by this name: add it to http-hosts, or use an IP address");
    }

    /**
     * Why commands are not taken from this page; null: they are.
     *
     * @param local whether the browser is on this machine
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
            return Answer.of(403, "without a password the console answers on this machine only: set requirepass, "
                    + "or open it through ssh -L");
        }
        return local || config.tls() || config.plain() ? null
                : Answer.of(403, "a password would cross the network in the clear: set http-tls yes, "
                        + "or http-allow-plaintext-auth yes if a proxy in front speaks TLS");
    }

    /** What a proxy says that hands requests of others on. */
    private static boolean isHandedOn(HttpHeaders headers) {
        return headers.contains("x-forwarded-for") || headers.contains("forwarded") || headers.contains("via");
    }

    /** Browsers say truly where a page is from, and a page cannot change that. */
    private static boolean isOwnPage(HttpHeaders headers) {
        String origin = headers.get(HttpHeaderNames.ORIGIN, "");
        String host = headers.get(HttpHeaderNames.HOST, "");
        return origin.equalsIgnoreCase("http://" + host) || origin.equalsIgnoreCase("https://" + host);
    }

    /** Without the port, and without the brackets of IPv6. */
    private static String name(String host) {
        int end = host.startsWith("[") ? host.indexOf(']') : host.indexOf(':');
        String name = end < 0 ? host : host.substring(0, end);
        return (name.startsWith("[") ? name.substring(1) : name).toLowerCase(Locale.ROOT);
    }

    private static boolean isAddress(String name) {
        return NetUtil.isValidIpV4Address(name) || NetUtil.isValidIpV6Address(name);
    }
}
