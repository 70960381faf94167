package dev.balsa.proxy.tls;

import java.io.IOException;
import java.io.StringReader;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.Provider;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.List;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.cert.X509CertificateHolder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.jce.provider.BouncyCastleProvider;
import org.bouncycastle.openssl.PEMEncryptedKeyPair;
import org.bouncycastle.openssl.PEMKeyPair;
import org.bouncycastle.openssl.PEMParser;
import org.bouncycastle.openssl.X509TrustedCertificateBlock;
import org.bouncycastle.openssl.jcajce.JcePEMDecryptorProviderBuilder;
import org.bouncycastle.pkcs.PKCS8EncryptedPrivateKeyInfo;
import org.bouncycastle.pkcs.PKCSException;
import org.bouncycastle.pkcs.jcajce.JcePKCSPBEInputDecryptorProviderBuilder;
import org.bouncycastle.util.io.pem.PemObject;
import org.bouncycastle.util.io.pem.PemObjectParser;
import org.bouncycastle.util.io.pem.PemWriter;

/** Reads certificates and private keys in the PEM forms of OpenSSL. Exceptions do not name the file. */
final class Pem {
    private static final long FILE_BYTES_MAX = 1 << 20;
    private static final List<String> ALGORITHMS = List.of("RSA", "EC", "EdDSA", "RSASSA-PSS");

    private Pem() {}

    /** Returns the certificates of a file in their order, at least one. */
    static List<X509Certificate> certificates(Path file) throws IOException {
        List<X509Certificate> found = new ArrayList<>();
        for (Object block : read(file, "CERTIFICATE")) {
            try {
                found.add(new JcaX509CertificateConverter()
                        .getCertificate(
                                block instanceof X509TrustedCertificateBlock trusted
                                        ? trusted.getCertificateHolder()
                                        : (X509CertificateHolder) block));
            } catch (CertificateException | ClassCastException e) {
                throw new IOException("cannot parse a certificate: " + e.getMessage(), e);
            }
        }
        if (found.isEmpty()) {
            throw new IOException("the file contains no certificate");
        }
        return found;
    }

    /** Returns the first private key of a file. The password is empty if there is none. */
    static PrivateKey privateKey(Path file, String password) throws IOException {
        List<Object> blocks = read(file, "PRIVATE KEY");
        if (blocks.isEmpty()) {
            throw new IOException("the file contains no private key");
        }
        PrivateKeyInfo key = switch (blocks.getFirst()) {
            case PrivateKeyInfo plain -> plain;
            case PEMKeyPair traditional -> traditional.getPrivateKeyInfo();
            default -> Decryption.decrypt(blocks.getFirst(), password);
        };
        for (String algorithm : ALGORITHMS) {
            try {
                return KeyFactory.getInstance(algorithm).generatePrivate(new PKCS8EncodedKeySpec(key.getEncoded()));
            } catch (GeneralSecurityException otherAlgorithm) {
                // The next factory may accept it.
            }
        }
        throw new IOException("unsupported key algorithm, expected one of " + ALGORITHMS);
    }

    /** Parses the blocks whose type ends with these words, and skips all others as OpenSSL does. */
    private static List<Object> read(Path file, String type) throws IOException {
        if (!Files.exists(file)) {
            throw new IOException("No such file or directory");
        }
        if (Files.size(file) > FILE_BYTES_MAX) {
            throw new IOException("the file is larger than " + FILE_BYTES_MAX + " bytes");
        }
        // The parser requires each boundary on a line of its own, without indentation or a byte order mark.
        String text = Files.readString(file, StandardCharsets.ISO_8859_1)
                .replaceAll("\\s*(-----(BEGIN|END) [A-Z0-9 ]+-----)\\s*", "\n$1\n");
        try (Parser parser = new Parser(text)) {
            return parser.readAll(type);
        } catch (RuntimeException malformed) {
            throw new IOException("invalid PEM: " + malformed.getMessage(), malformed);
        }
    }

    private static final class Parser extends PEMParser {
        Parser(String text) {
            super(new StringReader(text));
        }

        List<Object> readAll(String type) throws IOException {
            List<Object> objects = new ArrayList<>();
            for (PemObject block = readPemObject(); block != null; block = readPemObject()) {
                if (block.getType().endsWith(type) && parsers.get(block.getType()) instanceof PemObjectParser parser) {
                    objects.add(parser.parseObject(block));
                }
            }
            return objects;
        }
    }

    /** A separate class, so that the large provider is loaded only for encrypted keys. */
    private static final class Decryption {
        private static final Provider PROVIDER = new BouncyCastleProvider();

        static PrivateKeyInfo decrypt(Object key, String password) throws IOException {
            if (password.isEmpty()) {
                throw new IOException("the key is encrypted, but tls-key-file-pass is not set");
            }
            try {
                if (key instanceof PEMEncryptedKeyPair traditional) {
                    // This decryptor takes one byte from each char.
                    String bytes = new String(password.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1);
                    return traditional
                            .decryptKeyPair(new JcePEMDecryptorProviderBuilder()
                                    .setProvider(PROVIDER)
                                    .build(bytes.toCharArray()))
                            .getPrivateKeyInfo();
                }
                return ((PKCS8EncryptedPrivateKeyInfo) key)
                        .decryptPrivateKeyInfo(new JcePKCSPBEInputDecryptorProviderBuilder()
                                .setProvider(PROVIDER)
                                .build(password.toCharArray()));
            } catch (IOException | PKCSException | RuntimeException e) {
                throw new IOException(
                        "cannot decrypt the key: check the password, or convert a key with an"
                                + " unsupported cipher using 'openssl pkcs8 -topk8'",
                        e);
            }
        }
    }

    /** Returns a block of a type such as {@code CERTIFICATE}. */
    static String text(String type, byte[] bytes) throws IOException {
        StringWriter text = new StringWriter();
        try (PemWriter writer = new PemWriter(text)) {
            writer.writeObject(new PemObject(type, bytes));
        }
        return text.toString();
    }
}
