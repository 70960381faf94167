package dev.balsa.node.system.access;

import static dev.balsa.node.testkit.LocalServer.ask;
import static dev.balsa.node.testkit.LocalServer.connect;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.balsa.node.NodeMain;
import dev.balsa.node.client.ConnectOptions;
import dev.balsa.node.client.RespClient;
import dev.balsa.node.config.NodeConfig;
import dev.balsa.node.testkit.LocalNode;
import dev.balsa.proxy.config.ConfigFile;
import dev.balsa.proxy.tls.CertificateAuthority;
import dev.balsa.proxy.tls.Tls;
import dev.balsa.proxy.tls.TlsConfig;
import dev.balsa.testkit.Integration;
import dev.balsa.testkit.Ports;
import dev.balsa.testkit.RedisServer;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Enables, changes and disables TLS with CONFIG SET, on a node and on a redis-server. All replies must match. */
@Integration
class TlsSettingsTest {
    @TempDir
    private Path root;

    @BeforeEach
    void certificates() throws IOException {
        CertificateAuthority authority = new CertificateAuthority("test", Duration.ofDays(1));
        Files.writeString(root.resolve("ca.crt"), authority.certificate());
        authority.issue(root, "node", List.of());
        authority.issue(root, "other", List.of());
    }

    private String file(String name) {
        return root.resolve(name).toString();
    }

    @Test
    void config_set_turns_tls_on_and_off_with_the_replies_of_redis() throws Exception {
        try (RedisServer redis = RedisServer.start(root)) {
            LocalNode node = LocalNode.start(root);
            assertThat(play(node.port())).isEqualTo(play(redis.port()));
            node.stop();
        }
    }

    /** @param port the plaintext port */
    private List<String> play(int port) throws IOException {
        int first = Ports.free();
        int second = Ports.free();
        try (RespClient client = connect(port)) {
            return List.of(
                    ask(client, "CONFIG", "SET", "tls-port", "" + first),
                    ask(client, "CONFIG", "SET", "tls-cert-file", file("node.crt")),
                    ask(client, "CONFIG", "SET", "tls-port", "" + first),
                    ask(client, "CONFIG", "GET", "tls-port"),
                    ask(
                            client,
                            "CONFIG",
                            "SET",
                            "tls-port",
                            "" + first,
                            "tls-key-file",
                            file("node.key"),
                            "tls-ca-cert-file",
                            file("ca.crt")),
                    served(first),
                    ask(client, "CONFIG", "SET", "tls-key-file", file("other.key")),
                    ask(client, "CONFIG", "GET", "tls-key-file").replace(file(""), ""),
                    served(first),
                    ask(client, "CONFIG", "SET", "tls-cert-file", file("other.crt"), "tls-key-file", file("other.key")),
                    served(first),
                    ask(client, "CONFIG", "SET", "tls-auth-clients", "maybe"),
                    ask(client, "CONFIG", "SET", "tls-protocols", "SSLv2"),
                    ask(client, "CONFIG", "SET", "tls-auth-clients", "no"),
                    served(first),
                    ask(client, "CONFIG", "SET", "tls-port", "" + second),
                    served(first),
                    served(second),
                    ask(client, "CONFIG", "SET", "tls-port", "0"),
                    served(second),
                    ask(client, "PING"));
        }
    }

    /** Returns whether a client with a certificate and a client without one are served. */
    private String served(int port) throws IOException {
        return answers(port, TlsConfig.of(file("other.crt"), file("other.key"), file("ca.crt"))) + " "
                + answers(port, TlsConfig.of("", "", file("ca.crt")));
    }

    private static String answers(int port, TlsConfig shown) throws IOException {
        ConnectOptions access = new ConnectOptions("", "", Tls.forTools(shown, false));
        try (RespClient client = RespClient.open("127.0.0.1:" + port, access, 20_000)) {
            return client.ask("PING").toString();
        } catch (IOException refused) {
            return "refused";
        }
    }

    @Test
    void only_the_configured_cipher_suites_are_negotiated() throws Exception {
        int port = Ports.free();
        LocalNode node = LocalNode.start(
                root,
                ("--tls-port " + port + " --tls-auth-clients no --tls-ciphers HIGH:!SHA1:!kRSA:!CBC:!AES128"
                                + " --tls-cert-file " + file("node.crt") + " --tls-key-file " + file("node.key"))
                        .split(" ", -1));
        String gcm = "TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384";
        String chacha = "TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256";
        try (RespClient admin = connect(node.port())) {
            assertThat(negotiated(port, "_WITH_")).containsExactlyInAnyOrder(gcm, chacha);
            assertThat(negotiated(port, "TLS_AES")).hasSize(2);

            admin.ask("CONFIG", "SET", "tls-ciphersuites", "TLS_AES_256_GCM_SHA384");
            assertThat(negotiated(port, "TLS_AES")).containsExactly("TLS_AES_256_GCM_SHA384");
            assertThat(negotiated(port, "_WITH_")).containsExactlyInAnyOrder(gcm, chacha);

            // BoringSSL lacks this suite, and must not fall back on its defaults.
            admin.ask("CONFIG", "SET", "tls-ciphersuites", "", "tls-ciphers", "ECDHE-ECDSA-AES256-SHA384");
            assertThat(negotiated(port, "_WITH_")).containsExactly("TLS_ECDHE_ECDSA_WITH_AES_256_CBC_SHA384");
            assertThat(ask(admin, "CONFIG", "SET", "tls-ciphers", "RC4")).contains("Unable to update TLS");
        } finally {
            node.stop();
        }
    }

    /** Offers each suite of the JDK whose name has this part, and returns those that the server accepts. */
    private List<String> negotiated(int port, String part) throws IOException {
        SSLSocketFactory sockets =
                Tls.forTools(TlsConfig.of("", "", file("ca.crt")), false).getSocketFactory();
        return Stream.of(sockets.getSupportedCipherSuites())
                .filter(suite -> suite.contains(part))
                .filter(suite -> {
                    try (SSLSocket socket = (SSLSocket) sockets.createSocket(InetAddress.getLoopbackAddress(), port)) {
                        socket.setEnabledCipherSuites(new String[] {suite});
                        socket.startHandshake();
                        return true;
                    } catch (IOException refused) {
                        return false;
                    }
                })
                .toList();
    }

    @Test
    void a_certificate_logs_its_client_in_as_an_enabled_user() throws Exception {
        CertificateAuthority authority = new CertificateAuthority("", Duration.ofDays(1));
        Files.writeString(root.resolve("ca.crt"), authority.certificate());
        for (String name : List.of("node", "shop", "retired", "unknown")) {
            authority.issue(root, name, List.of());
        }
        trustWithUris("workload", "spiffe://example.org/unknown", "spiffe://example.org/shop");
        int port = Ports.free();
        LocalNode node = LocalNode.start(
                root,
                ("--tls-port " + port + " --tls-auth-clients-user CN --tls-cert-file " + file("node.crt")
                                + " --tls-key-file " + file("node.key") + " --tls-ca-cert-file " + file("ca.crt"))
                        .split(" ", -1));
        try (RespClient admin = connect(node.port())) {
            assertThat(ask(admin, "ACL", "SETUSER", "shop", "on", "+acl|whoami"))
                    .contains("OK");
            assertThat(ask(admin, "ACL", "SETUSER", "spiffe://example.org/shop", "on", "+acl|whoami"))
                    .contains("OK");
            assertThat(ask(admin, "ACL", "SETUSER", "retired", "off", "+@all")).contains("OK");
            assertThat(ask(admin, "ACL", "SETUSER", "default", "resetpass", ">secret"))
                    .contains("OK");

            assertThat(user(port, "shop")).contains("shop");
            assertThat(List.of(user(port, "retired"), user(port, "unknown"), user(port, "workload")))
                    .allMatch(r -> r.contains("NOAUTH"));
            assertThat(ask(admin, "CONFIG", "SET", "tls-auth-clients-user", "URI"))
                    .contains("OK");
            assertThat(user(port, "workload")).contains("spiffe://example.org/shop");
            assertThat(user(port, "shop")).contains("NOAUTH");
            assertThat(ask(admin, "CONFIG", "SET", "tls-auth-clients-user", "off"))
                    .contains("OK");
            assertThat(user(port, "shop")).contains("NOAUTH");
        }
        node.stopAs("secret");
    }

    /** Writes a self-signed certificate with these alternative names, and adds it to the trusted ones. */
    private void trustWithUris(String name, String... uris) throws Exception {
        String command = "openssl req -x509 -noenc -newkey rsa:2048 -subj /CN=%1$s -keyout %1$s.key -out %1$s.crt"
                .formatted(name);
        Process openssl = new ProcessBuilder(
                        (command + " -addext subjectAltName=URI:" + String.join(",URI:", uris)).split(" ", -1))
                .directory(root.toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(openssl.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(openssl.waitFor()).as(output).isZero();
        Files.write(root.resolve("ca.crt"), Files.readAllBytes(root.resolve(name + ".crt")), StandardOpenOption.APPEND);
    }

    private String user(int port, String name) throws IOException {
        TlsConfig shown = TlsConfig.of(file(name + ".crt"), file(name + ".key"), file("ca.crt"));
        try (RespClient client =
                RespClient.open("127.0.0.1:" + port, new ConnectOptions("", "", Tls.forTools(shown, false)), 20_000)) {
            return ask(client, "ACL", "WHOAMI");
        }
    }

    @Test
    void a_node_whose_certificates_cannot_be_used_does_not_start_and_says_why() {
        for (List<String> wrong : List.of(
                List.of("tls-port", "No tls-cert-file configured!"),
                List.of("tls-cluster", "No tls-cert-file configured!"))) {
            NodeConfig config = NodeConfig.load(
                    null,
                    List.of(
                            "--dir",
                            root.toString(),
                            "--" + wrong.getFirst(),
                            wrong.getFirst().equals("tls-port") ? "1234" : "yes"));
            assertThatThrownBy(() -> NodeMain.run(config))
                    .isInstanceOf(ConfigFile.ConfigException.class)
                    .hasMessage("Failed to configure TLS: " + wrong.getLast());
        }
    }
}
