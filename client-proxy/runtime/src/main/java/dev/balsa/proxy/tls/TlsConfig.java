package dev.balsa.proxy.tls;

import io.netty.handler.ssl.ClientAuth;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.UnaryOperator;

/**
 * The TLS configuration, from Redis' directives. Immutable.
 *
 * @param server the identity for incoming connections
 * @param client the identity for outgoing connections; if it has no files, the server identity is used
 * @param caFile the certificates of the trusted certificate authorities; empty for none
 * @param caDirectory a directory of such files; empty for none
 * @param authClients whether clients must present a certificate
 * @param protocols such as {@code TLSv1.3}; never empty
 * @param ciphers standard suite names; empty for the library's defaults
 * @param jdkOnly whether the JDK's TLS is used even if BoringSSL supports all configured certificates
 * @param handshakeTimeoutMillis a client that has not finished its handshake in this time is disconnected
 * @param filesCheckMillis the interval at which the files are checked for changes; 0 for never
 */
public record TlsConfig(
        Identity server,
        Identity client,
        String caFile,
        String caDirectory,
        ClientAuth authClients,
        List<String> protocols,
        List<String> ciphers,
        boolean jdkOnly,
        int handshakeTimeoutMillis,
        int filesCheckMillis) {
    /** Every directive that {@link #of} reads. */
    public static final List<String> DIRECTIVES = List.of(
            "tls-cert-file",
            "tls-key-file",
            "tls-key-file-pass",
            "tls-client-cert-file",
            "tls-client-key-file",
            "tls-client-key-file-pass",
            "tls-ca-cert-file",
            "tls-ca-cert-dir",
            "tls-auth-clients",
            "tls-protocols",
            "tls-ciphers",
            "tls-ciphersuites",
            "tls-provider",
            "tls-handshake-timeout-millis",
            "tls-files-check-millis");
    /** The protocols selected by {@code tls-protocols ""}. */
    public static final List<String> PROTOCOLS = List.of("TLSv1.2", "TLSv1.3");
    /** The default of {@code tls-handshake-timeout-millis}. */
    public static final int HANDSHAKE_TIMEOUT_MILLIS = 10_000;
    /** The default of {@code tls-files-check-millis}. */
    public static final int FILES_CHECK_MILLIS = 1_000;

    /**
     * A certificate and its key, in PEM.
     *
     * @param certFile the certificate, followed by any intermediate certificates; empty for none
     * @param keyPassword empty if the key is not encrypted
     */
    public record Identity(String certFile, String keyFile, String keyPassword) {
        public static final Identity NONE = new Identity("", "", "");

        public boolean isNone() {
            return certFile.isEmpty() && keyFile.isEmpty();
        }

        /** Omits the password, because records end up in logs. */
        @Override
        public String toString() {
            return "Identity[" + certFile + ", " + keyFile + "]";
        }
    }

    /** Uses the default library and its default ciphers. */
    public TlsConfig(
            Identity server,
            Identity client,
            String caFile,
            String caDirectory,
            ClientAuth authClients,
            List<String> protocols,
            int handshakeTimeoutMillis,
            int filesCheckMillis) {
        this(
                server,
                client,
                caFile,
                caDirectory,
                authClients,
                protocols,
                List.of(),
                false,
                handshakeTimeoutMillis,
                filesCheckMillis);
    }

    /** Returns a configuration with one identity and one CA that requires a certificate from every client. */
    public static TlsConfig of(String certFile, String keyFile, String caFile) {
        return new TlsConfig(
                new Identity(certFile, keyFile, ""),
                Identity.NONE,
                caFile,
                "",
                ClientAuth.REQUIRE,
                PROTOCOLS,
                HANDSHAKE_TIMEOUT_MILLIS,
                FILES_CHECK_MILLIS);
    }

    /**
     * Parses the values of {@link #DIRECTIVES}.
     *
     * @throws IOException with Redis' error text if they are invalid
     */
    public static TlsConfig of(UnaryOperator<String> values) throws IOException {
        return new TlsConfig(
                new Identity(
                        values.apply("tls-cert-file"), values.apply("tls-key-file"), values.apply("tls-key-file-pass")),
                new Identity(
                        values.apply("tls-client-cert-file"),
                        values.apply("tls-client-key-file"),
                        values.apply("tls-client-key-file-pass")),
                values.apply("tls-ca-cert-file"),
                values.apply("tls-ca-cert-dir"),
                switch (values.apply("tls-auth-clients")) {
                    case "no" -> ClientAuth.NONE;
                    case "optional" -> ClientAuth.OPTIONAL;
                    default -> ClientAuth.REQUIRE;
                },
                protocols(values.apply("tls-protocols")),
                TlsCiphers.of(values.apply("tls-ciphers"), values.apply("tls-ciphersuites")),
                values.apply("tls-provider").equals("jdk"),
                Integer.parseInt(values.apply("tls-handshake-timeout-millis")),
                Integer.parseInt(values.apply("tls-files-check-millis")));
    }

    private static List<String> protocols(String text) throws IOException {
        List<String> found = new ArrayList<>();
        boolean old = false;
        for (String word : text.strip().split("\\s+", -1)) {
            switch (word.toUpperCase(Locale.ROOT)) {
                case "" -> {
                    // An empty value selects the default.
                }
                case "TLSV1.2" -> found.add("TLSv1.2");
                case "TLSV1.3" -> found.add("TLSv1.3");
                // Obsolete protocols are accepted in the setting but never enabled.
                case "TLSV1", "TLSV1.1" -> old = true;
                default ->
                    throw new IOException("Invalid tls-protocols specified. Use a combination of TLSv1.2 and TLSv1.3.");
            }
        }
        if (old && found.isEmpty()) {
            throw new IOException("tls-protocols lists no secure protocol: add TLSv1.2 or TLSv1.3");
        }
        return found.isEmpty() ? PROTOCOLS : List.copyOf(found);
    }

    /** The identity for outgoing connections. */
    Identity outgoing() {
        return client.isNone() ? server : client;
    }

    boolean hasAuthorities() {
        return !caFile.isEmpty() || !caDirectory.isEmpty();
    }
}
