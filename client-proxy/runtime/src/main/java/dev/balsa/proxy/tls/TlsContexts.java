package dev.balsa.proxy.tls;

import dev.balsa.proxy.tls.TlsConfig.Identity;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.ssl.SupportedCipherSuiteFilter;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECPublicKey;
import java.security.interfaces.RSAKey;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * The TLS contexts built from one version of the files. Immutable.
 *
 * <p>Each kind of port has its own context and therefore its own session tickets: a session established where a client
 * certificate is optional cannot be resumed where it is required.
 *
 * @param accepting the server contexts, by kind of port
 * @param connecting null if no CA is configured: peers cannot be verified, so no outgoing connection is made
 * @param client the chain of outgoing connections
 */
record TlsContexts(
        Map<Tls.Port, SslContext> accepting,
        @Nullable SslContext connecting,
        ChainValidity server,
        ChainValidity client) {
    private static final int SESSIONS_MAX = 20_480;
    static final int SESSION_SECONDS = 300;
    private static final SslProvider PROVIDER = OpenSsl.isAvailable() ? SslProvider.OPENSSL : SslProvider.JDK;
    private static final String EDDSA = "EdDSA";

    private record Loaded(List<X509Certificate> chain, PrivateKey key) {}

    /** The identities of this process and its trusted CAs, which determine the TLS provider. */
    private record Material(Loaded server, Loaded client, List<X509Certificate> authorities, boolean jdkOnly) {
        /** BoringSSL is preferred because it is faster. The key of a CA suggests the keys of the peers. */
        SslProvider provider() {
            boolean common = Stream.of(server.chain, client.chain, authorities)
                    .flatMap(List::stream)
                    .map(X509Certificate::getPublicKey)
                    .allMatch(TlsContexts::suitsBoringSsl);
            return common && !jdkOnly ? PROVIDER : SslProvider.JDK;
        }
    }

    /** Netty's build of BoringSSL accepts no handshake signatures by other keys, and has no option to enable them. */
    private static boolean suitsBoringSsl(PublicKey key) {
        return key instanceof ECPublicKey ec
                ? ec.getParams().getOrder().bitLength() <= 384
                : key.getAlgorithm().equals("RSA");
    }

    /** BoringSSL cannot disable a TLSv1.3 suite, and lacks some suites of TLSv1.2. */
    private static boolean suitsBoringSsl(List<String> suites) {
        return suites.isEmpty()
                || suites.containsAll(TlsCiphers.OF_TLS_13)
                        && suites.stream()
                                .anyMatch(suite -> !TlsCiphers.OF_TLS_13.contains(suite)
                                        && OpenSsl.availableJavaCipherSuites().contains(suite));
    }

    /**
     * Reads all files.
     *
     * @param links whether connections to other processes of the cluster use TLS
     * @throws IOException with the file and the cause, in Redis' wording where there is one
     */
    static TlsContexts load(TlsConfig config, boolean links) throws IOException {
        if (config.server().certFile().isEmpty()) {
            throw new IOException("No tls-cert-file configured!");
        }
        if (config.server().keyFile().isEmpty()) {
            throw new IOException("No tls-key-file configured!");
        }
        if (!config.hasAuthorities() && (links || config.authClients() != ClientAuth.NONE)) {
            throw new IOException("Either tls-ca-cert-file or tls-ca-cert-dir must be specified when tls-cluster, "
                    + "tls-replication or tls-auth-clients are enabled!");
        }
        Loaded server = identity(config.server());
        List<X509Certificate> authorities = authorities(config);
        Material material = new Material(
                server,
                authorities.isEmpty() ? server : identity(config.outgoing()),
                authorities,
                config.jdkOnly() || !suitsBoringSsl(config.ciphers()));
        Map<Tls.Port, SslContext> accepting = new TreeMap<>();
        for (Tls.Port port : Tls.Port.values()) {
            accepting.put(port, accepting(config, material, port));
        }
        SslContext connecting = null;
        if (!authorities.isEmpty()) {
            connecting = build(withSuites(config, SslContextBuilder.forClient())
                    .sslProvider(material.provider())
                    .keyManager(material.client.key, material.client.chain)
                    .trustManager(authorities)
                    .endpointIdentificationAlgorithm("")
                    .protocols(config.protocols()));
        }
        return new TlsContexts(
                accepting,
                connecting,
                ChainValidity.of(server.chain, authorities),
                ChainValidity.of(material.client.chain, authorities));
    }

    Instant validUntil() {
        return Collections.min(List.of(server.until(), client.until()));
    }

    private static SslContext accepting(TlsConfig config, Material material, Tls.Port port) throws IOException {
        List<X509Certificate> authorities = material.authorities;
        SslContextBuilder builder = withSuites(
                        config, SslContextBuilder.forServer(material.server.key, material.server.chain))
                .sslProvider(material.provider())
                .clientAuth(
                        switch (port) {
                            case CLIENTS -> config.authClients();
                            // A link must be able to present its certificate, regardless of the setting for clients.
                            case CLUSTER ->
                                config.authClients() == ClientAuth.REQUIRE
                                        ? ClientAuth.REQUIRE
                                        : !authorities.isEmpty() ? ClientAuth.OPTIONAL : ClientAuth.NONE;
                            case REPLICAS -> ClientAuth.REQUIRE;
                            case HTTP -> ClientAuth.NONE;
                        })
                .protocols(config.protocols())
                .sessionCacheSize(SESSIONS_MAX)
                .sessionTimeout(SESSION_SECONDS);
        return build(authorities.isEmpty() ? builder : builder.trustManager(authorities));
    }

    /**
     * Returns a context for tools. The server must be signed by a CA of {@code config}, or by one that the JDK trusts
     * if it names none. A client certificate is presented if it names one.
     *
     * @param insecure whether to skip verification of the server's certificate
     */
    static SSLContext forTools(TlsConfig config, boolean insecure) throws IOException {
        SslContextBuilder builder =
                SslContextBuilder.forClient().sslProvider(SslProvider.JDK).protocols(config.protocols());
        List<X509Certificate> authorities = authorities(config);
        if (insecure) {
            builder.trustManager(new TrustsAnyServer());
        } else if (!authorities.isEmpty()) {
            builder.trustManager(authorities);
        }
        if (!config.outgoing().isNone()) {
            Loaded client = identity(config.outgoing());
            builder.keyManager(client.key, client.chain);
        }
        return ((JdkSslContext) build(builder)).context();
    }

    private static SslContextBuilder withSuites(TlsConfig config, SslContextBuilder builder) {
        return config.ciphers().isEmpty()
                ? builder
                : builder.ciphers(config.ciphers(), SupportedCipherSuiteFilter.INSTANCE);
    }

    private static SslContext build(SslContextBuilder builder) throws IOException {
        try {
            return builder.build();
        } catch (SSLException | IllegalArgumentException e) {
            throw new IOException("Failed to configure TLS: " + e.getMessage(), e);
        }
    }

    // -- files --------------------------------------------------------------------------------------------------

    private static Loaded identity(Identity files) throws IOException {
        List<X509Certificate> chain;
        try {
            chain = Pem.certificates(Path.of(files.certFile()));
        } catch (IOException e) {
            throw new IOException("Failed to load certificate: " + files.certFile() + ": " + e.getMessage(), e);
        }
        try {
            PrivateKey key = Pem.privateKey(Path.of(files.keyFile()), files.keyPassword());
            if (!belongs(key, chain.getFirst())) {
                throw new IOException("key values mismatch: the key does not match " + files.certFile());
            }
            return new Loaded(chain, key);
        } catch (IOException e) {
            throw new IOException("Failed to load private key: " + files.keyFile() + ": " + e.getMessage(), e);
        }
    }

    /** Signs with the key and verifies with the certificate, because neither library checks that they match. */
    private static boolean belongs(PrivateKey key, X509Certificate certificate) throws IOException {
        if (key instanceof RSAKey rsa) {
            // An RSA-PSS key may restrict the parameters of its signatures, so the moduli are compared instead.
            return certificate.getPublicKey() instanceof RSAKey other
                    && rsa.getModulus().equals(other.getModulus());
        }
        String algorithm = switch (key.getAlgorithm()) {
            case "EC" -> "SHA256withECDSA";
            case EDDSA -> EDDSA;
            default -> "";
        };
        if (algorithm.isEmpty()) {
            return true;
        }
        byte[] something = new byte[32];
        new SecureRandom().nextBytes(something);
        try {
            Signature signature = Signature.getInstance(algorithm);
            signature.initSign(key);
            signature.update(something);
            byte[] signed = signature.sign();
            signature.initVerify(certificate.getPublicKey());
            signature.update(something);
            return signature.verify(signed);
        } catch (GeneralSecurityException e) {
            throw new IOException("key values mismatch: " + e.getMessage(), e);
        }
    }

    private static List<X509Certificate> authorities(TlsConfig config) throws IOException {
        List<X509Certificate> all = new ArrayList<>();
        for (Path file : authorityFiles(config)) {
            try {
                all.addAll(Pem.certificates(file));
            } catch (IOException e) {
                throw new IOException(
                        "Failed to configure CA certificate(s) file/directory: " + file + ": " + e.getMessage(), e);
            }
        }
        return all;
    }

    private static List<Path> authorityFiles(TlsConfig config) throws IOException {
        List<Path> files = new ArrayList<>();
        if (!config.caFile().isEmpty()) {
            files.add(Path.of(config.caFile()));
        }
        if (!config.caDirectory().isEmpty()) {
            Path directory = Path.of(config.caDirectory());
            try (DirectoryStream<Path> entries = Files.newDirectoryStream(directory, Files::isRegularFile)) {
                entries.forEach(files::add);
            } catch (IOException e) {
                throw new IOException(
                        "Failed to configure CA certificate(s) file/directory: " + directory + ": " + e.getMessage(),
                        e);
            }
        }
        return files;
    }

    /** Returns each file's modification time, size and file key, or a marker if the file is missing. */
    static List<String> stamps(TlsConfig config) {
        List<Path> files = new ArrayList<>();
        for (Identity identity : List.of(config.server(), config.client())) {
            for (String file : List.of(identity.certFile(), identity.keyFile())) {
                if (!file.isEmpty()) {
                    files.add(Path.of(file));
                }
            }
        }
        List<String> stamps = new ArrayList<>();
        try {
            files.addAll(authorityFiles(config));
        } catch (IOException e) {
            stamps.add(String.valueOf(e.getMessage()));
        }
        for (Path file : files) {
            try {
                Map<String, Object> state = Files.readAttributes(file, "lastModifiedTime,size,fileKey");
                stamps.add(file + " " + new TreeMap<>(state));
            } catch (IOException e) {
                stamps.add(file + " is missing");
            }
        }
        stamps.sort(null);
        return stamps;
    }
}
