package dev.balsa.proxy.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.balsa.proxy.tls.TlsConfig.Identity;
import dev.balsa.testkit.Integration;
import dev.balsa.testkit.Prerequisites;
import io.netty.handler.ssl.ClientAuth;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.PrivateKey;
import java.security.interfaces.ECPrivateKey;
import java.security.interfaces.RSAPrivateKey;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The accepted formats of TLS files, and the errors for unusable ones. */
class TlsConfigTest {

    @TempDir
    private Path files;

    private final CertificateAuthority authority = new CertificateAuthority("ca", Duration.ofDays(1));

    @BeforeEach
    void write() throws IOException {
        Files.writeString(files.resolve("ca.crt"), authority.certificate());
        authority.issue(files, "node", List.of("localhost", "10.0.0.1"));
        authority.issue(files, "other", List.of());
    }

    private String file(String name) {
        return name.isEmpty() ? "" : files.resolve(name).toString();
    }

    private void use(String certificate, String key, String password, String authorities) throws IOException {
        try (Tls tls = new Tls()) {
            tls.use(
                    new TlsConfig(
                            new Identity(file(certificate), file(key), password),
                            Identity.NONE,
                            file(authorities),
                            "",
                            ClientAuth.REQUIRE,
                            TlsConfig.PROTOCOLS,
                            1_000,
                            0),
                    false);
        }
    }

    private void assertSays(String message, String certificate, String key, String authorities) {
        assertThatThrownBy(() -> use(certificate, key, "", authorities))
                .isInstanceOf(IOException.class)
                .hasMessageContaining(message);
    }

    @Test
    void missing_files_are_reported_as_in_redis() {
        assertSays("No tls-cert-file configured!", "", "node.key", "ca.crt");
        assertSays("No tls-key-file configured!", "node.crt", "", "ca.crt");
        assertSays("Either tls-ca-cert-file or tls-ca-cert-dir must be specified", "node.crt", "node.key", "");
    }

    @Test
    void a_file_that_cannot_be_used_is_named_with_the_reason() throws IOException {
        Files.writeString(files.resolve("hello"), "hello");
        assertSays("Failed to load certificate: " + file("none") + ": No such file", "none", "node.key", "ca.crt");
        assertSays(
                "Failed to load certificate: " + file("hello") + ": the file contains no certificate",
                "hello",
                "node.key",
                "ca.crt");
        assertSays("Failed to load private key: " + file("hello"), "node.crt", "hello", "ca.crt");
        assertSays("key values mismatch", "node.crt", "other.key", "ca.crt");
        assertSays(
                "Failed to configure CA certificate(s) file/directory: " + file("hello"),
                "node.crt",
                "node.key",
                "hello");
    }

    @Test
    void a_directory_of_authorities_will_do() throws IOException {
        Path directory = Files.createDirectory(files.resolve("authorities"));
        Files.move(files.resolve("ca.crt"), directory.resolve("one.pem"));
        try (Tls tls = new Tls()) {
            tls.use(
                    new TlsConfig(
                            new Identity(file("node.crt"), file("node.key"), ""),
                            Identity.NONE,
                            "",
                            directory.toString(),
                            ClientAuth.REQUIRE,
                            TlsConfig.PROTOCOLS,
                            1_000,
                            0),
                    true);
            assertThat(tls.isOn()).isTrue();
        }
    }

    @Test
    void old_protocols_are_never_spoken() throws IOException {
        Map<String, String> values = new TreeMap<>();
        TlsConfig.DIRECTIVES.forEach(name -> values.put(name, name.endsWith("millis") ? "1" : ""));
        assertThat(TlsConfig.of(name -> values.getOrDefault(name, "")).protocols())
                .containsExactly("TLSv1.2", "TLSv1.3");
        values.put("tls-protocols", "tlsv1.3");
        assertThat(TlsConfig.of(name -> values.getOrDefault(name, "")).protocols())
                .containsExactly("TLSv1.3");
        values.put("tls-protocols", "TLSv1.1 TLSv1.2");
        assertThat(TlsConfig.of(name -> values.getOrDefault(name, "")).protocols())
                .containsExactly("TLSv1.2");
        values.put("tls-protocols", "TLSv1.1");
        assertThatThrownBy(() -> TlsConfig.of(name -> values.getOrDefault(name, "")))
                .hasMessage("tls-protocols lists no secure protocol: add TLSv1.2 or TLSv1.3");
        values.put("tls-protocols", "TLSv1.2 SSLv3");
        assertThatThrownBy(() -> TlsConfig.of(name -> values.getOrDefault(name, "")))
                .hasMessage("Invalid tls-protocols specified. Use a combination of TLSv1.2 and TLSv1.3.");
    }

    @Test
    void suites_are_named_in_the_words_of_openssl() throws IOException {
        assertThat(TlsCiphers.of("", "")).isEmpty();
        assertThat(TlsCiphers.of(
                        "ECDHE-RSA-AES256-GCM-SHA384:ECDHE-ECDSA-CHACHA20-POLY1305:AES128-SHA:DES-CBC3-SHA",
                        "TLS_AES_128_CCM_SHA256:TLS_AES_256_GCM_SHA384"))
                .containsExactly(
                        "TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384",
                        "TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256",
                        "TLS_RSA_WITH_AES_128_CBC_SHA",
                        "TLS_AES_256_GCM_SHA384");
        assertThatThrownBy(() -> TlsCiphers.of("RC4-SHA:DES-CBC3-SHA", "")).hasMessageContaining("no secure cipher");
        assertThatThrownBy(() -> TlsCiphers.of("HIGH:!AES:!CHACHA20", "")).hasMessageContaining("no secure cipher");
        assertThatThrownBy(() -> TlsCiphers.of("DEFAULT@SECLEVEL=3", "")).hasMessageContaining("cannot be enforced");
        assertThatThrownBy(() -> TlsCiphers.of("", "TLS_AES_128_CCM_SHA256")).hasMessageContaining("tls-ciphersuites");
    }

    @Integration
    @Test
    void a_cipher_list_selects_what_it_selects_in_openssl() throws Exception {
        Prerequisites.require(openssl(List.of("version")).startsWith("OpenSSL 3"), "OpenSSL 3");
        List<String> supported = TlsCiphers.of("ALL", "");
        List<String> lists = new ArrayList<>(List.of(
                "DEFAULT:!MEDIUM",
                "HIGH:!aNULL:!MD5",
                "HIGH:!SHA1:!kRSA",
                "ECDHE+AESGCM:ECDHE+CHACHA20:!aECDSA",
                "ALL:-RSA:AES128-SHA",
                "!RSA:ALL",
                "ALL:+AES256:+SHA1",
                "AES128:AES256:@STRENGTH",
                "ALL!SHA256",
                "DEFAULT@SECLEVEL=1"));
        for (String keyword :
                ("kRSA aRSA RSA ECDH ECDHE EECDH kECDHE kEECDH ECDSA aECDSA AES AES128 AES256 AESGCM CHACHA20 CBC SHA SHA1"
                                + " SHA256 SHA384 SSLv3 TLSv1 TLSv1.0 TLSv1.2 FIPS MEDIUM COMPLEMENTOFDEFAULT")
                        .split(" ", -1)) {
            lists.add("ALL:!" + keyword);
        }
        for (String list : lists) {
            List<String> expected = openssl(List.of("ciphers", "-stdname", list))
                    .lines()
                    .map(line -> line.replaceFirst(" .*", ""))
                    .filter(name -> supported.contains(name) && name.contains("_WITH_"))
                    .toList();
            assertThat(TlsCiphers.of(list, ""))
                    .as(list)
                    .filteredOn(name -> name.contains("_WITH_"))
                    .isEqualTo(expected);
        }
    }

    @Integration
    @Test
    void keys_are_read_in_every_form_that_openssl_writes() throws Exception {
        // Only OpenSSL 3 has the option for the first format; earlier versions write it by default.
        Prerequisites.require(openssl(List.of("version")).startsWith("OpenSSL 3"), "OpenSSL 3");
        for (List<String> key : List.of(
                List.of("genrsa", "-traditional", "2048"),
                List.of("genrsa", "2048"),
                List.of("ecparam", "-genkey", "-name", "prime256v1"),
                List.of("ecparam", "-genkey", "-noout", "-name", "secp384r1"),
                List.of("genpkey", "-algorithm", "RSA-PSS"),
                List.of("genpkey", "-algorithm", "ed25519"))) {
            Files.writeString(files.resolve("own.key"), openssl(key));
            Files.writeString(
                    files.resolve("own.crt"),
                    openssl(List.of(
                            "req", "-x509", "-new", "-key", file("own.key"), "-subj", "/CN=own", "-days", "2")));
            assertThatCode(() -> use("own.crt", "own.key", "", "ca.crt"))
                    .as(String.valueOf(key))
                    .doesNotThrowAnyException();
            assertSays("key values mismatch", "node.crt", "own.key", "ca.crt");
        }
    }

    @Integration
    @Test
    void an_encrypted_key_needs_its_password() throws Exception {
        Files.writeString(
                files.resolve("hidden.key"),
                openssl(List.of("pkcs8", "-topk8", "-in", file("node.key"), "-passout", "pass:secret")));
        use("node.crt", "hidden.key", "secret", "ca.crt");
        assertThatThrownBy(() -> use("node.crt", "hidden.key", "guess", "ca.crt"))
                .hasMessageContaining("check the password");
        assertSays("tls-key-file-pass is not set", "node.crt", "hidden.key", "ca.crt");
    }

    @Integration
    @Test
    void every_common_encryption_of_openssl_is_read() throws Exception {
        Files.writeString(files.resolve("rsa.key"), openssl(List.of("genrsa", "2048")));
        for (String plain : List.of("rsa.key", "node.key")) {
            PrivateKey expected = Pem.privateKey(files.resolve(plain), "");
            for (String form : List.of(
                    "pkcs8 -topk8 -scrypt",
                    "pkcs8 -topk8 -v2 camellia-256-cbc",
                    "pkcs8 -topk8 -v2 aes-128-cbc -v2prf hmacWithSHA512",
                    "pkcs8 -topk8 -v2 des3",
                    "pkcs8 -topk8 -v1 PBE-SHA1-3DES",
                    "pkey -traditional -aes128",
                    "pkey -traditional -des3")) {
                List<String> command = new ArrayList<>(List.of(form.split(" ", -1)));
                command.addAll(List.of("-in", file(plain), "-passout", "pass:dummy"));
                Files.writeString(files.resolve("hidden.key"), openssl(command));
                assertThat(secret(Pem.privateKey(files.resolve("hidden.key"), "dummy")))
                        .as(form)
                        .isEqualTo(secret(expected));
            }
        }
    }

    private static BigInteger secret(PrivateKey key) {
        return key instanceof ECPrivateKey curve ? curve.getS() : ((RSAPrivateKey) key).getModulus();
    }

    @Integration
    @Test
    void trusted_certificates_foreign_blocks_and_a_byte_order_mark_are_read() throws Exception {
        String trusted = openssl(List.of("x509", "-in", file("node.crt"), "-trustout", "-addtrust", "serverAuth"));
        String foreign = "-----BEGIN DH PARAMETERS-----\nMAA=\n-----END DH PARAMETERS-----\n";
        Files.writeString(
                files.resolve("all.pem"),
                ("\uFEFF" + trusted + foreign + Files.readString(files.resolve("node.key"))).replace("\n", "\r\n"));
        assertThat(Pem.certificates(files.resolve("all.pem"))).isEqualTo(Pem.certificates(files.resolve("node.crt")));
        use("all.pem", "all.pem", "", "ca.crt");
    }

    @Integration
    @Test
    void certificates_of_the_throwaway_authority_please_a_strict_verifier() throws Exception {
        String output = openssl(List.of(
                "verify", "-x509_strict", "-CAfile", file("ca.crt"), "-verify_ip", "10.0.0.1", file("node.crt")));
        assertThat(output).contains("node.crt: OK");
    }

    static String openssl(List<String> arguments) throws Exception {
        List<String> command = new ArrayList<>(List.of(Prerequisites.program("openssl")));
        command.addAll(arguments);
        Process process = new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        String out = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(out).isZero();
        return out;
    }
}
