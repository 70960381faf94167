package dev.balsa.proxy.tls;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses {@code tls-ciphers} in OpenSSL syntax. Names of TLSv1.2 suites, such as ECDHE-RSA-AES256-GCM-SHA384, are used
 * as given. Group keywords, such as HIGH:!aNULL, select the library's defaults, which contain no weak suites.
 * Stateless.
 */
final class TlsCiphers {
    private static final Pattern SUITE = Pattern.compile(
            "(?:(ECDHE|DHE)-(RSA|ECDSA)-)?" + "(?:(AES128|AES256)(?:-(GCM))?-(SHA|SHA256|SHA384)|(CHACHA20)-POLY1305)");
    private static final Pattern WEAK =
            Pattern.compile("(.*-)?(DES|3DES|RC4|RC2|MD5|E?NULL|EXP|EXPORT|LOW|SEED|IDEA)(-.*)?");
    /** The TLSv1.3 suites. All are secure, so they are always enabled. */
    private static final List<String> OF_TLS_13 =
            List.of("TLS_AES_256_GCM_SHA384", "TLS_CHACHA20_POLY1305_SHA256", "TLS_AES_128_GCM_SHA256");

    private TlsCiphers() {}

    /**
     * Returns the standard names of the suites; an empty list selects the library's defaults.
     *
     * @throws IOException if only weak suites are named
     */
    static List<String> of(String text) throws IOException {
        List<String> suites = new ArrayList<>();
        boolean weak = false;
        for (String word : text.toUpperCase(Locale.ROOT).split("[:, ]+", -1)) {
            Matcher suite = SUITE.matcher(word);
            if (suite.matches()) {
                suites.add(standard(suite));
            } else if (WEAK.matcher(word).matches()) {
                weak = true;
            } else if (!word.isEmpty() && "!-@".indexOf(word.charAt(0)) < 0) {
                return List.of();
            }
        }
        if (suites.isEmpty()) {
            if (weak) {
                throw new IOException("tls-ciphers lists no secure cipher: remove the directive or list other ciphers");
            }
            return List.of();
        }
        suites.addAll(OF_TLS_13);
        return suites;
    }

    private static String standard(Matcher suite) {
        String exchange = suite.group(1) == null ? "TLS_RSA" : "TLS_" + suite.group(1) + "_" + suite.group(2);
        if (suite.group(6) != null) {
            return exchange + "_WITH_CHACHA20_POLY1305_SHA256";
        }
        return exchange + "_WITH_" + suite.group(3).replace("AES", "AES_")
                + (suite.group(4) == null ? "_CBC_" : "_GCM_") + suite.group(5);
    }
}
