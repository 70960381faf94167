package dev.balsa.proxy.tls;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Evaluates {@code tls-ciphers} and {@code tls-ciphersuites} as OpenSSL does, over the suites that Balsa supports. As
 * there, an unknown word matches no suite. Stateless.
 */
final class TlsCiphers {
    static final List<String> OF_TLS_13 =
            List.of("TLS_AES_256_GCM_SHA384", "TLS_CHACHA20_POLY1305_SHA256", "TLS_AES_128_GCM_SHA256");

    /** In the order of OpenSSL's default list. */
    private static final List<Suite> OF_TLS_12 = Stream.of(
                    "ECDHE-ECDSA-AES256-GCM-SHA384",
                    "ECDHE-RSA-AES256-GCM-SHA384",
                    "ECDHE-ECDSA-CHACHA20-POLY1305",
                    "ECDHE-RSA-CHACHA20-POLY1305",
                    "ECDHE-ECDSA-AES128-GCM-SHA256",
                    "ECDHE-RSA-AES128-GCM-SHA256",
                    "ECDHE-ECDSA-AES256-SHA384",
                    "ECDHE-RSA-AES256-SHA384",
                    "ECDHE-ECDSA-AES128-SHA256",
                    "ECDHE-RSA-AES128-SHA256",
                    "ECDHE-ECDSA-AES256-SHA",
                    "ECDHE-RSA-AES256-SHA",
                    "ECDHE-ECDSA-AES128-SHA",
                    "ECDHE-RSA-AES128-SHA",
                    "AES256-GCM-SHA384",
                    "AES128-GCM-SHA256",
                    "AES256-SHA256",
                    "AES128-SHA256",
                    "AES256-SHA",
                    "AES128-SHA")
            .map(Suite::of)
            .toList();

    /** @param words the names and keywords that select the suite, in upper case */
    private record Suite(String standardName, Set<String> words) {
        static Suite of(String name) {
            boolean ephemeral = name.startsWith("ECDHE");
            String signature = name.contains("ECDSA") ? "ECDSA" : "RSA";
            String aes = name.contains("AES128") ? "128" : "256";
            String hash = name.substring(name.lastIndexOf('-') + 1);
            List<String> words = new ArrayList<>(List.of(name, "ALL", "DEFAULT", "HIGH", "A" + signature));
            words.addAll(ephemeral ? List.of("ECDHE", "EECDH", "ECDH", "KECDHE", "KEECDH") : List.of("RSA", "KRSA"));
            if (signature.equals("ECDSA")) {
                words.add("ECDSA");
            }
            String cipher;
            if (name.contains("CHACHA20")) {
                cipher = "CHACHA20_POLY1305_SHA256";
                words.addAll(List.of("CHACHA20", "TLSV1.2"));
            } else if (name.contains("GCM")) {
                // The keywords for hashes select the MAC, and an AEAD cipher has none.
                cipher = "AES_" + aes + "_GCM_" + hash;
                words.addAll(List.of("AES", "AES" + aes, "FIPS", "AESGCM", "TLSV1.2"));
            } else {
                cipher = "AES_" + aes + "_CBC_" + hash;
                words.addAll(List.of("AES", "AES" + aes, "FIPS", "CBC", hash));
                words.addAll(
                        !hash.equals("SHA")
                                ? List.of("TLSV1.2")
                                : ephemeral ? List.of("SHA1", "TLSV1", "TLSV1.0") : List.of("SHA1", "SSLV3"));
            }
            String standard = "TLS_" + (ephemeral ? "ECDHE_" : "") + signature + "_WITH_" + cipher;
            words.add(standard);
            return new Suite(standard, Set.copyOf(words));
        }
    }

    private TlsCiphers() {}

    /**
     * Returns the standard names of the suites; an empty list selects the library's defaults.
     *
     * @throws IOException if a value selects no supported suite, or has a rule that cannot be applied
     */
    static List<String> of(String ciphers, String cipherSuites) throws IOException {
        if (ciphers.isBlank() && cipherSuites.isBlank()) {
            return List.of();
        }
        return Stream.concat(ofTls12(ciphers.isBlank() ? "DEFAULT" : ciphers).stream(), ofTls13(cipherSuites).stream())
                .toList();
    }

    private static List<String> ofTls12(String text) throws IOException {
        List<Suite> chosen = new ArrayList<>();
        Set<Suite> banned = new HashSet<>();
        for (String rule : words(text)) {
            if (rule.equals("@STRENGTH")) {
                chosen.sort(Comparator.comparing(suite -> suite.words.contains("AES128")));
            } else if (rule.matches("@(?!SECLEVEL=[01]$).*|SUITEB.*")) {
                throw new IOException(
                        "tls-ciphers has " + rule + ", which cannot be enforced: list the suites instead");
            } else {
                List<String> required = List.of(rule.replaceFirst("^[-+!]", "").split("\\+", -1));
                List<Suite> matching = (rule.startsWith("+") ? chosen : OF_TLS_12)
                        .stream()
                                .filter(suite -> suite.words.containsAll(required))
                                .toList();
                switch (rule.charAt(0)) {
                    case '!' -> banned.addAll(matching);
                    case '-' -> chosen.removeAll(matching);
                    case '+' -> {
                        chosen.removeAll(matching);
                        chosen.addAll(matching);
                    }
                    default ->
                        matching.stream()
                                .filter(suite -> !chosen.contains(suite))
                                .forEach(chosen::add);
                }
            }
        }
        chosen.removeAll(banned);
        if (chosen.isEmpty()) {
            throw new IOException("tls-ciphers lists no secure cipher: remove the directive or list other ciphers");
        }
        return chosen.stream().map(Suite::standardName).toList();
    }

    private static List<String> ofTls13(String text) throws IOException {
        List<String> chosen = text.isBlank()
                ? OF_TLS_13
                : words(text).stream().filter(OF_TLS_13::contains).distinct().toList();
        if (chosen.isEmpty()) {
            throw new IOException("tls-ciphersuites must list at least one of " + String.join(", ", OF_TLS_13));
        }
        return chosen;
    }

    private static List<String> words(String text) {
        // A rule that begins with ! or @ needs no separator.
        return Arrays.stream(text.toUpperCase(Locale.ROOT).split("[:;, ]+|(?=[!@])", -1))
                .filter(word -> !word.isEmpty())
                .toList();
    }
}
