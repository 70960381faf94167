package dev.balsa.proxy.tls;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import org.bouncycastle.asn1.DERUTF8String;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.X500NameBuilder;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.bouncycastle.util.IPAddress;

/**
 * A certificate authority for trial clusters and tests. It lives as long as this object, because its key is never
 * written. Certificates are X.509 version 3 over P-256, with the extensions that strict verifiers require (RFC 5280).
 * Used by one thread.
 */
public final class CertificateAuthority {
    private static final Duration BACK = Duration.ofDays(1);

    private final SecureRandom random = new SecureRandom();
    private final String name;
    private final Duration validity;
    private final KeyPair keys;
    private final String certificate;

    /** @param validity the lifetime of all certificates, starting now */
    public CertificateAuthority(String name, Duration validity) {
        this.name = name;
        this.validity = validity;
        this.keys = newKeys();
        this.certificate = sign(name, keys.getPublic(), true, List.of(), validity);
    }

    /** The CA's own certificate, in PEM. */
    public String certificate() {
        return certificate;
    }

    /** Writes {@code DIR/FILE.crt}, and {@code DIR/FILE.key}, which only its owner may read. */
    public void issue(Path directory, String file, List<String> hosts) throws IOException {
        issue(directory, file, hosts, validity);
    }

    void issue(Path directory, String file, List<String> hosts, Duration lifetime) throws IOException {
        KeyPair own = newKeys();
        String leaf = sign((name + " " + file).strip(), own.getPublic(), false, hosts, lifetime);
        Path key = directory.resolve(file + ".key");
        Files.deleteIfExists(key);
        Files.createFile(key, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        Files.writeString(key, Pem.text("PRIVATE KEY", own.getPrivate().getEncoded()));
        Files.writeString(directory.resolve(file + ".crt"), leaf);
    }

    private static KeyPair newKeys() {
        try {
            KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
            generator.initialize(new ECGenParameterSpec("secp256r1"));
            return generator.generateKeyPair();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("cannot generate a P-256 key pair", e);
        }
    }

    /** Returns a certificate in PEM, signed by this authority. */
    private String sign(String subject, PublicKey key, boolean authority, List<String> hosts, Duration lifetime) {
        Instant now = Instant.now();
        GeneralName[] names = hosts.stream()
                .map(host ->
                        new GeneralName(IPAddress.isValid(host) ? GeneralName.iPAddress : GeneralName.dNSName, host))
                .toArray(GeneralName[]::new);
        try {
            JcaX509ExtensionUtils ids = new JcaX509ExtensionUtils();
            X509v3CertificateBuilder builder = new JcaX509v3CertificateBuilder(
                            distinguished(name),
                            new BigInteger(128, random),
                            Date.from(now.minus(BACK)),
                            Date.from(now.plus(lifetime)),
                            distinguished(subject),
                            key)
                    .addExtension(Extension.basicConstraints, true, new BasicConstraints(authority))
                    .addExtension(
                            Extension.keyUsage,
                            true,
                            new KeyUsage(
                                    authority ? KeyUsage.keyCertSign | KeyUsage.cRLSign : KeyUsage.digitalSignature))
                    .addExtension(Extension.subjectKeyIdentifier, false, ids.createSubjectKeyIdentifier(key))
                    .addExtension(
                            Extension.authorityKeyIdentifier,
                            false,
                            ids.createAuthorityKeyIdentifier(keys.getPublic()));
            if (names.length > 0) {
                builder.addExtension(Extension.subjectAlternativeName, false, new GeneralNames(names));
            }
            return Pem.text(
                    "CERTIFICATE",
                    builder.build(new JcaContentSignerBuilder("SHA256withECDSA").build(keys.getPrivate()))
                            .getEncoded());
        } catch (GeneralSecurityException | OperatorCreationException | IOException e) {
            throw new IllegalStateException("cannot sign a certificate with P-256", e);
        }
    }

    private static X500Name distinguished(String commonName) {
        return new X500NameBuilder()
                .addRDN(BCStyle.CN, new DERUTF8String(commonName))
                .build();
    }
}
