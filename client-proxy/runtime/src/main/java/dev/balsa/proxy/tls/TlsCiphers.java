package dev.balsa.proxy.tls;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * {@code tls-ciphers}, in the words of openssl: names of suites for TLSv1.2, such as ECDHE-RSA-AES256-GCM-SHA384, count
 * as they are. Words for groups of them, such as HIGH:!aNULL, mean the library's own choice, which has no weak ones.
 * Functions.
 */
final class TlsCiphers {
    private static final Pattern SUITE = Pattern.compile("(?:(ECDHE|DHE)-(RSA|ECDSA)-)?"
            + "(?:(AES128|AES256)(?:-(GCM))?-(SHA|SHA256|SHA384)|(CHACHA20)-POLY1305)");
    private static final Pattern WEAK =
            Pattern.compile("(.*-)?(DES|3DES|RC4|RC2|MD5|E?NULL|EXP|EXPORT|LOW|SEED|IDEA)(-.*)?");
    /** Of TLSv1.3, always: they are all good. */
    private static final List<String> OF_TLS_13 =
            List.of("TLS_AES_256_GCM_SHA384", "TLS_CHACHA20_POLY1305_SHA256", "TLS_AES_128_GCM_SHA256");

    private TlsCiphers() {}

    /**
     * The suites by their standard names; empty: the library chooses.
     *
     * @throws IOException if only weak ones are named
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
                throw new IOException("tls-ciphers names none that is safe: leave it out, or name others");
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
