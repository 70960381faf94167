package dev.balsa.node.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.balsa.node.bootstrap.MemberLogin;
import dev.balsa.node.client.ConnectOptions;
import dev.balsa.node.client.RespClient;
import dev.balsa.node.client.StatusQuery;
import dev.balsa.node.config.NodeConfig;
import dev.balsa.node.testkit.LocalNode;
import dev.balsa.proxy.tls.CertificateAuthority;
import dev.balsa.testkit.Integration;
import dev.balsa.testkit.Ports;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** The tools at the ports of one server with two groups and a password, and at ports that they cannot use. */
@Integration
class ToolAddressesTest {
    private static final String PASSWORD = "dummy-password";
    private static final int CLUSTER_PORT = Ports.free();
    private static final int HTTP_PORT = Ports.free();
    private static final int TLS_PORT = Ports.free();

    @TempDir(cleanup = CleanupMode.NEVER)
    static Path directory;

    private static LocalNode node;
    private static RespClient client;

    @BeforeAll
    static void start() throws IOException {
        CertificateAuthority authority = new CertificateAuthority("test", Duration.ofDays(1));
        Files.writeString(directory.resolve("ca.crt"), authority.certificate());
        authority.issue(directory, "node", List.of("127.0.0.1"));
        node = LocalNode.start(
                directory.resolve("data"),
                "--groups",
                "2",
                "--cluster-port",
                "" + CLUSTER_PORT,
                "--http-port",
                "" + HTTP_PORT,
                "--requirepass",
                PASSWORD,
                "--tls-port",
                "" + TLS_PORT,
                "--tls-cert-file",
                file("node.crt"),
                "--tls-key-file",
                file("node.key"),
                "--tls-ca-cert-file",
                file("ca.crt"));
        client = await().atMost(Duration.ofMinutes(1))
                .ignoreExceptions()
                .until(
                        () -> {
                            RespClient opened =
                                    RespClient.open(at(node.port()), new ConnectOptions("", PASSWORD, null), 20_000);
                            opened.ask("MSET", "a", "1", "b", "2");
                            return opened;
                        },
                        _ -> true);
    }

    @AfterAll
    static void stop() throws Exception {
        node.stop(client);
        client.close();
    }

    private static String file(String name) {
        return directory.resolve(name).toString();
    }

    private static String at(int port) {
        return "127.0.0.1:" + port;
    }

    private static String url(int port) {
        return "redis://:" + PASSWORD + "@" + at(port);
    }

    private static String balsa(boolean succeeds, String... words) {
        StringWriter output = new StringWriter();
        PrintWriter out = new PrintWriter(output, true);
        assertThat(Balsa.commandLine().setOut(out).setErr(out).execute(words) == 0)
                .as("%s", output)
                .isEqualTo(succeeds);
        return output.toString();
    }

    @Test
    void the_data_tools_accept_a_url_of_the_cluster_port() throws IOException {
        String url = url(CLUSTER_PORT);

        balsa(true, "backup", "now", file("backups"), "--addr", url);
        client.ask("FLUSHALL");
        assertThat(balsa(true, "restore", file("backups"), "--into", url)).contains("imported 2 of 2 keys");
        balsa(true, "restore", file("backups"), "--rdb", file("then.rdb"));
        assertThat(balsa(true, "import", file("then.rdb"), "--replace", "--addr", url))
                .contains("imported 2 of 2 keys");
        assertThat(balsa(true, "migrate", "abort", "--to", url)).contains(at(node.port()) + " has no migration");
    }

    @Test
    void a_rediss_url_needs_no_tls_option() {
        assertThat(balsa(
                        true,
                        "migrate",
                        "abort",
                        "--to",
                        url(TLS_PORT).replace("redis:", "rediss:"),
                        "--cacert",
                        file("ca.crt"),
                        "--cert",
                        file("node.crt"),
                        "--key",
                        file("node.key")))
                .contains("has no migration");
    }

    @Test
    void the_local_configuration_supplies_the_address_the_password_and_the_tls_files() throws Exception {
        Path conf = Files.write(
                directory.resolve("local.conf"),
                List.of(
                        "port 0",
                        "tls-port " + TLS_PORT,
                        "requirepass " + PASSWORD,
                        "tls-cert-file " + file("node.crt"),
                        "tls-key-file " + file("node.key"),
                        "tls-ca-cert-file " + file("ca.crt")));
        ProcessBuilder tool = new ProcessBuilder(
                        ProcessHandle.current().info().command().orElseThrow(),
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Balsa.class.getName(),
                        "migrate",
                        "abort")
                .redirectErrorStream(true);
        tool.environment().keySet().removeAll(List.of("BALSA_ADDR", "BALSA_PASSWORD", "REDISCLI_AUTH"));
        tool.environment().put("BALSA_CONFIG_FILE", conf.toString());
        Process process = tool.start();
        assertThat(process.getInputStream())
                .asString(StandardCharsets.UTF_8)
                .contains(at(TLS_PORT) + " has no migration");
        assertThat(process.waitFor()).isZero();
    }

    @Test
    void a_connection_error_names_its_likely_cause() {
        String closed = at(Ports.free());
        for (List<String> tool : List.of(List.of("top", "--times", "1"), List.of("backup", "now", file("never")))) {
            assertThat(failure(tool, closed)).contains("No server listens").doesNotContain("balsa up");
            assertThat(failure(tool, at(HTTP_PORT))).contains("This is the http-port");
            assertThat(failure(tool, at(TLS_PORT))).contains("may require TLS");
            assertThat(failure(tool, at(node.port()), "-a", "")).contains("NOAUTH", "-a", "REDISCLI_AUTH");
            assertThat(failure(tool, at(node.port()), "-a", "wrong")).contains("WRONGPASS", "Check --user");
            assertThat(failure(tool, at(TLS_PORT), "--tls")).contains("certificate is not trusted", "--cacert");
            assertThat(failure(tool, at(TLS_PORT), "--tls", "--insecure")).contains("use --cert and --key");
        }
        assertThat(failure(List.of("top"), at(node.port()), "--tls")).contains("does not use TLS: omit --tls");
    }

    private static String failure(List<String> tool, String address, String... options) {
        return balsa(
                false,
                Stream.of(tool, List.of("--addr", address), List.of(options))
                        .flatMap(List::stream)
                        .toArray(String[]::new));
    }

    @Test
    void a_join_with_another_secret_names_the_secret() {
        NodeConfig config = NodeConfig.load(null, List.of("--dir", file("joining"), "--cluster-secret", "other"));

        assertThatThrownBy(() -> StatusQuery.ask(at(CLUSTER_PORT), MemberLogin.of(config)))
                .hasMessageContaining("cluster-secret is not accepted")
                .hasMessageNotContaining("WRONGPASS");
    }
}
