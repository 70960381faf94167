package dev.balsa.proxy.http;

import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.UnaryOperator;

/**
 * The configuration of the HTTP port. Immutable.
 *
 * @param port 0 disables it
 * @param bind addresses; {@code *} means all; an address with a leading minus is skipped if it is unavailable
 * @param tls true to use TLS with the certificates of the client ports; otherwise plaintext
 * @param plain true if the console accepts plaintext passwords from other machines
 * @param hosts lower-case names under which browsers may open the console, besides localhost and IP addresses
 */
public record HttpConfig(int port, List<String> bind, boolean tls, boolean plain, Set<String> hosts) {
    /** @param values looks up the {@code http-} directives */
    public static HttpConfig of(UnaryOperator<String> values) {
        return new HttpConfig(
                Integer.parseInt(values.apply("http-port")),
                List.of(values.apply("http-bind").split(" +", -1)),
                values.apply("http-tls").equals("yes"),
                values.apply("http-allow-plaintext-auth").equals("yes"),
                Set.of(values.apply("http-hosts").toLowerCase(Locale.ROOT).split(" +", -1)));
    }
}
