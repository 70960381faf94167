package dev.balsa.proxy.http;

import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.UnaryOperator;

/**
 * Where a process answers by HTTP. Immutable.
 *
 * @param port 0: nowhere
 * @param bind addresses; {@code *} is every one; a leading minus: leave it out if it is not there
 * @param tls with the certificates that clients see; in the clear without it
 * @param plain whether the console takes passwords in the clear from other machines
 * @param hosts names by which browsers may open the console, beside localhost and IP addresses; in lower case
 */
public record HttpConfig(int port, List<String> bind, boolean tls, boolean plain, Set<String> hosts) {
    /** @param values of the directives that begin with {@code http-} */
    public static HttpConfig of(UnaryOperator<String> values) {
        return new HttpConfig(Integer.parseInt(values.apply("http-port")),
                List.of(values.apply("http-bind").split(" +", -1)), values.apply("http-tls").equals("yes"),
                values.apply("http-allow-plaintext-auth").equals("yes"),
                Set.of(values.apply("http-hosts").toLowerCase(Locale.ROOT).split(" +", -1)));
    }
}
