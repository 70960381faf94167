package dev.balsa.node.cli.data;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.balsa.node.cli.Balsa;
import dev.balsa.node.client.RespClient;
import dev.balsa.node.replica.SnapshotFiles;
import dev.balsa.node.state.ReplicaState;
import dev.balsa.node.testkit.LocalNode;
import dev.balsa.proto.resp.RespReply;
import dev.balsa.testkit.Integration;
import dev.balsa.testkit.Ports;
import dev.balsa.testkit.RawClient;
import dev.balsa.testkit.RedisServer;
import dev.balsa.testkit.Reference;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The cases that {@code balsa migrate} refuses, and its error messages. */
@Integration
class MigrateSafetyTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final String[] QUICK = {"--repl-diskless-sync-delay", "0"};

    private final StringWriter output = new StringWriter();

    @TempDir
    private Path directory;

    private LocalNode node;

    @BeforeEach
    void start() throws IOException {
        node = LocalNode.start(folder("balsa"));
    }

    @AfterEach
    void stop() throws Exception {
        node.stop();
    }

    @Test
    void verify_names_keys_and_finish_fences_the_primary_whatever_its_settings() throws Exception {
        try (RedisServer primary = RedisServer.start(folder("primary"), QUICK);
                RedisServer replica = RedisServer.start(folder("replica"), QUICK);
                RawClient first = RawClient.connect(primary.port());
                RawClient second = RawClient.connect(replica.port())) {
            for (String line : List.of(
                    "SET a 1",
                    "SET b 1",
                    "PFADD log x",
                    "XADD s 1-1 f v",
                    "XGROUP CREATE s g 0",
                    "CONFIG SET min-replicas-max-lag 0")) {
                first.call(line);
            }
            second.call("REPLICAOF 127.0.0.1 " + primary.port());
            await().atMost(TIMEOUT).until(() -> second.call("EXISTS a").equals(":1"));
            var migration = CompletableFuture.runAsync(() -> migrate(0, url(replica), "--spool", directory.toString()));
            await().atMost(TIMEOUT).until(() -> output.toString().contains("following"));
            for (String line : List.of("PFCOUNT log", "XREADGROUP GROUP g c STREAMS s >", "WAIT 1 10000")) {
                first.call(line);
            }
            assertThat(migrate(0, "verify", url(primary))).contains("all equal");

            // Writes at a replica are not replicated.
            for (String line : List.of("CONFIG SET replica-read-only no", "SET a 2", "PEXPIRE b 900000", "SADD c m")) {
                second.call(line);
            }
            assertThat(migrate(1, "verify", url(replica)))
                    .contains(
                            "'a' in database 0: the content of the string",
                            "'b' in database 0: the expiry time",
                            "'c' in database 0: the set is missing at the target");

            assertThat(migrate(2, "finish", url(replica))).contains("is a replica", "127.0.0.1:" + primary.port());
            first.call("ACL SETUSER default -config");
            assertThat(migrate(2, "finish", url(primary))).contains("cannot be fenced without CONFIG");
            first.call("ACL SETUSER default +config");
            assertThat(migrate(0, "finish", url(primary))).contains("would remove the fence");
            assertThat(first.call("SET late 1")).startsWith("-NOREPLICAS");
            migration.join();
        }
    }

    @Test
    void a_scan_stops_at_each_error_of_the_source() throws Exception {
        try (RedisServer redis = RedisServer.start(folder("redis"), "--databases", "32");
                RawClient source = RawClient.connect(redis.port());
                RawClient target = RawClient.connect(node.port())) {
            source.call("SET a 1");
            for (String right : List.of("pttl", "function|dump", "dump", "scan")) {
                source.call("ACL SETUSER default +@all -" + right);
                assertThat(migrate(2, url(redis), "--by", "scan")).contains("the source", right);
            }
            source.call("ACL SETUSER default +@all");
            source.call("MOVE a 20");
            assertThat(migrate(2, url(redis), "--by", "scan")).contains("databases 21");
            source.call("CONFIG SET requirepass dummy");
            assertThat(migrate(2, "check", url(redis))).contains("the source", "BALSA_SOURCE_PASSWORD");
            assertThat(target.call("DBSIZE")).isEqualTo(":0");
        }
    }

    @Test
    void a_failing_copy_is_retried_with_backoff_and_a_signal_names_the_next_step() throws Exception {
        Path removed = folder("removed");
        Path log = directory.resolve("migrate.log");
        try (RedisServer redis = RedisServer.start(
                        folder("redis"), "--repl-diskless-sync", "no", "--enable-protected-configs", "yes");
                RawClient source = RawClient.connect(redis.port())) {
            // The source can no longer write the RDB file for a full synchronization.
            assertThat(source.call("CONFIG SET dir " + removed)).isEqualTo("+OK");
            Files.delete(removed);
            Process tool = new ProcessBuilder(
                            ProcessHandle.current().info().command().orElseThrow(),
                            "-XX:TieredStopAtLevel=1",
                            "-cp",
                            System.getProperty("java.class.path"),
                            Balsa.class.getName(),
                            "migrate",
                            url(redis),
                            "--to",
                            "127.0.0.1:" + node.port(),
                            "--spool",
                            directory.toString())
                    .redirectErrorStream(true)
                    .redirectOutput(log.toFile())
                    .start();
            try {
                await().atMost(TIMEOUT)
                        .untilAsserted(() ->
                                assertThat(Files.readString(log)).containsSubsequence("retry in 2 s", "retry in 4 s"));
            } finally {
                tool.destroy();
            }
            assertThat(tool.waitFor()).isNotZero();
            assertThat(Files.readString(log)).contains("stopped", "run the same command", "balsa migrate abort");
        }
    }

    @Test
    void a_scan_keeps_the_expiry_time_of_a_large_key() throws Exception {
        try (RedisServer redis = RedisServer.start(folder("redis"));
                RawClient source = RawClient.connect(redis.port());
                RawClient target = RawClient.connect(node.port())) {
            source.send("EVAL", "for i = 1, 200000 do redis.call('SADD', 'large', 'm' .. i) end", "0");
            source.bytes();
            source.call("EXPIRE large 1000");
            migrate(0, url(redis), "--by", "scan");
            assertThat(target.call("SCARD large")).isEqualTo(":200000");
            assertThat(target.call("PEXPIRETIME large")).isEqualTo(source.call("PEXPIRETIME large"));
        }
    }

    @Test
    void a_source_with_a_private_ca_must_have_the_name_of_its_certificate() throws Exception {
        String certificate = directory.resolve("own.crt").toString();
        String key = directory.resolve("own.key").toString();
        assertThat(new ProcessBuilder(
                                "openssl",
                                "req",
                                "-x509",
                                "-newkey",
                                "rsa:2048",
                                "-nodes",
                                "-keyout",
                                key,
                                "-out",
                                certificate,
                                "-subj",
                                "/CN=own",
                                "-addext",
                                "subjectAltName=IP:127.0.0.1")
                        .start()
                        .waitFor())
                .isZero();
        int port = Ports.free();
        try (RedisServer _ = RedisServer.start(
                folder("redis"),
                "--tls-port",
                "" + port,
                "--tls-cert-file",
                certificate,
                "--tls-key-file",
                key,
                "--tls-ca-cert-file",
                certificate)) {
            String[] files = {"--source-cacert=" + certificate, "--source-cert=" + certificate, "--source-key=" + key};
            assertThat(migrate(2, "check", "rediss://127.0.0.1:" + port)).contains("--source-cacert");
            migrate(0, "check", "rediss://127.0.0.1:" + port, files[0], files[1], files[2]);
            assertThat(migrate(2, "check", "rediss://localhost:" + port, files[0], files[1], files[2]))
                    .contains("is not accepted");
            migrate(0, "check", "rediss://localhost:" + port, files[0], files[1], files[2], "--source-any-name");
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"REDIS_8_8", "VALKEY_9_1"})
    void every_directive_and_the_user_line_of_a_peer_are_accepted(Reference peer) throws Exception {
        try (RedisServer redis = RedisServer.start(peer, folder("redis"));
                RawClient _ = RawClient.connect(redis.port());
                RespClient source = new RespClient("127.0.0.1", redis.port(), 10_000);
                RespClient target = node.connect()) {
            List<RespReply> settings = ((RespReply.Array) source.ask("CONFIG", "GET", "*")).items();
            for (int i = 0; i < settings.size(); i += 2) {
                String name = ((RespReply.Bulk) settings.get(i)).text();
                assertThat(((RespReply.Array) target.ask("CONFIG", "GET", name)).items())
                        .as(name)
                        .isNotEmpty();
            }
            String user = ((RespReply.Bulk) ((RespReply.Array) source.ask("ACL", "LIST"))
                            .items()
                            .getFirst())
                    .text();
            Path file = Files.writeString(directory.resolve("peer.conf"), user + "\narray-slice-size 4096\n");
            LocalNode.start(folder("second"), "--include", file.toString()).stop();
        }
    }

    @Test
    void a_dump_has_the_oldest_version_that_its_current_data_allow() throws Exception {
        try (RawClient client = RawClient.connect(node.port())) {
            for (String step : List.of(
                    "HSETEX h EX 1000 FIELDS 1 f v = REDIS0012",
                    "XADD s IDMP p i * f v = REDIS0014",
                    "DEL h s = REDIS0010")) {
                String[] parts = step.split(" = ", 2);
                client.call(parts[0]);
                assertThat(client.call("SAVE")).isEqualTo("+OK");
                Path dump = directory.resolve("balsa/dump.rdb");
                assertThat(Files.readString(dump, StandardCharsets.ISO_8859_1)).startsWith(parts[1]);
                try (ReplicaState loaded = new ReplicaState(16, 1L << 30)) {
                    SnapshotFiles.load(directory.resolve("balsa"), loaded);
                    assertThat(":" + loaded.keyspace().database(0).size()).isEqualTo(client.call("DBSIZE"));
                }
            }
        }
    }

    private Path folder(String name) throws IOException {
        return Files.createDirectory(directory.resolve(name));
    }

    private static String url(RedisServer server) {
        return "redis://127.0.0.1:" + server.port();
    }

    private String migrate(int status, String... words) {
        List<String> line = new ArrayList<>(List.of("migrate"));
        line.addAll(List.of(words));
        line.addAll(List.of("--to", "127.0.0.1:" + node.port()));
        int from = output.getBuffer().length();
        PrintWriter writer = new PrintWriter(output, true);
        assertThat(Balsa.commandLine().setOut(writer).setErr(writer).execute(line.toArray(String[]::new)))
                .as("%s%n%s", line, output)
                .isEqualTo(status);
        return output.toString().substring(from);
    }
}
