package dev.balsa.node.cli.data;

import static dev.balsa.node.testkit.LocalServer.ask;
import static dev.balsa.node.testkit.LocalServer.connect;
import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.node.cli.Balsa;
import dev.balsa.node.client.RespClient;
import dev.balsa.node.testkit.LocalNode;
import dev.balsa.proxy.Proxy;
import dev.balsa.proxy.ProxyConfig;
import dev.balsa.proxy.connection.RespServer;
import dev.balsa.testkit.Integration;
import dev.balsa.testkit.Ports;
import dev.balsa.testkit.RedisServer;
import io.netty.channel.EventLoopGroup;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** {@code balsa migrate} from a redis-server that keeps serving writes. */
@Integration
class MigrateCommandTest {
    private static final int SECONDS = 60;
    private static final int SESSIONS = 100;

    /** Commands whose keys span three groups, if the target has that many. */
    private static final String CROSSING = """
            RPUSH {a}list 1 2 3
            LMOVE {a}list {b}list LEFT RIGHT
            RPOPLPUSH {a}list {c}list
            MSET {a}1 x {b}1 y {c}1 z {a}2 x {b}2 y
            PEXPIRE {a}2 900000
            RENAME {a}2 {b}2
            RENAMENX {a}1 {c}2
            COPY {b}1 {a}3 DB 3
            COPY {b}1 {c}1 REPLACE
            SADD {a}set 1 2 3
            SADD {b}set 3 4
            SMOVE {a}set {b}set 1
            SUNIONSTORE {c}set {a}set {b}set
            SINTERSTORE {b}set {a}set {c}none
            SADD {a}numbers x 0
            SREM {a}numbers x
            SUNIONSTORE {a}union {a}numbers {c}set
            PFADD {a}log 1 2 3
            PFMERGE {b}log {a}log
            MULTI
            SDIFFSTORE {b}left {c}set {a}set
            INCR {a}n
            DEL {a}set {b}1
            EXEC
            """;

    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    @TempDir
    private Path directory;

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void a_running_redis_moves_over_with_sessions_that_it_keeps_alive(int groups) throws Exception {
        Path redisDirectory = Files.createDirectory(directory.resolve("redis"));
        int clusterPort = Ports.free();
        try (RedisServer redis = RedisServer.start(redisDirectory);
                RespClient source = connect(redis.port())) {
            LocalNode node = LocalNode.start(
                    Files.createDirectory(directory.resolve("balsa")),
                    "--groups",
                    "" + groups,
                    "--cluster-port",
                    "" + clusterPort);
            String[] fromTo = {"redis://127.0.0.1:" + redis.port(), "--to", "127.0.0.1:" + node.port()};
            try (RespClient target = node.connect()) {
                ask(
                        source,
                        "FUNCTION",
                        "LOAD",
                        "#!lua name=one\nredis.register_function('one', function() return 1 end)");
                ask(source, "RPUSH", "list", "a", "b");
                renew(source);
                ask(target, "SET", "foreign", "1");
                assertThat(run("migrate", fromTo)).isEqualTo(2);
                assertThat(err.toString()).contains("--replace").doesNotContain("\tat ");
                var migration = CompletableFuture.supplyAsync(() ->
                        run("migrate", fromTo[0], "--to", fromTo[2], "--replace", "--spool", directory.toString()));
                // The copied sessions would all have expired by now if the target used its own clock.
                Awaitility.await().atMost(SECONDS, TimeUnit.SECONDS).until(() -> {
                    renew(source);
                    return ask(target, "GET", "session:7").length() > "xxxxxxxxxx".length();
                });
                assertThat(ask(target, "SET", "a", "1")).contains("READONLY");
                ask(source, "CLIENT", "KILL", "TYPE", "replica");
                ask(source, "MULTI");
                ask(source, "SELECT", "3");
                ask(source, "SPOP", "none");
                ask(source, "INCR", "n");
                ask(source, "EXEC");
                ask(source, "SELECT", "0");
                renew(source);
                for (String line : CROSSING.lines().toList()) {
                    assertThat(ask(source, line.split(" "))).as(line).doesNotContain("ERR");
                }
                Awaitility.await().atMost(SECONDS, TimeUnit.SECONDS).until(() -> run("migrate", "verify", fromTo) == 0);
                assertThat(out.toString()).contains("all equal");
                verifyThroughProxy(fromTo[0], clusterPort);
                Awaitility.await().atMost(SECONDS, TimeUnit.SECONDS).until(() -> run("migrate", "finish", fromTo) == 0);
                assertThat(migration.get(SECONDS, TimeUnit.SECONDS)).isZero();
                assertThat(ask(source, "SET", "late", "1")).contains("NOREPLICAS");
                assertThat(ask(target, "SET", "a", "1")).contains("OK");
                assertThat(ask(target, "LRANGE", "list", "0", "-1")).contains("a", "b");
                assertThat(ask(target, "LRANGE", "{b}list", "0", "-1")).contains("1");
                assertThat(ask(target, "FCALL", "one", "0")).contains("1");
                assertThat(ask(target, "EXISTS", "foreign")).contains("0");
                ask(target, "SELECT", "3");
                assertThat(ask(target, "GET", "n")).contains("1");
            } finally {
                node.stop();
            }
        }
    }

    private void verifyThroughProxy(String source, int clusterPort) throws IOException {
        EventLoopGroup loops = RespServer.newLoops(1);
        ProxyConfig config = ProxyConfig.of(List.of("127.0.0.1:" + clusterPort), "127.0.0.1", 0);
        try (Proxy proxy = Proxy.start(config, loops, () -> {})) {
            String[] fromTo = {source, "--to", "127.0.0.1:" + proxy.port()};
            Awaitility.await()
                    .atMost(SECONDS, TimeUnit.SECONDS)
                    .untilAsserted(() -> assertThat(run("migrate", "verify", fromTo))
                            .as("%s", err)
                            .isZero());
        } finally {
            loops.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
        }
    }

    /** Renews short-lived sessions, which expire without activity. */
    private static void renew(RespClient source) throws IOException {
        for (int i = 0; i < SESSIONS; i++) {
            ask(source, "APPEND", "session:" + i, "x");
            ask(source, "PEXPIRE", "session:" + i, "900");
        }
    }

    @Test
    void a_password_in_the_address_is_refused_and_not_repeated() {
        String own = "127.0.0.1:" + Ports.free();
        assertThat(run("migrate", "redis://user:dummy-secret@127.0.0.1:1", "--to", own))
                .isEqualTo(2);
        assertThat(err.toString()).contains("BALSA_SOURCE_PASSWORD").doesNotContain("dummy-secret");
        assertThat(run("migrate", "http://127.0.0.1:1", "--to", own)).isEqualTo(2);
        assertThat(run("migrate", "--to", own)).isEqualTo(2);
        assertThat(run(
                        "migrate",
                        "redis://127.0.0.1:1",
                        "--to",
                        own,
                        "--spool",
                        directory.resolve("none").toString()))
                .isEqualTo(2);
        assertThat(err.toString()).contains("--spool").doesNotContain("\tat ");
    }

    private int run(String command, String... more) {
        return run(command, "", more);
    }

    private int run(String command, String second, String[] more) {
        String[] words = new String[more.length + (second.isEmpty() ? 1 : 2)];
        words[0] = command;
        if (!second.isEmpty()) {
            words[1] = second;
        }
        System.arraycopy(more, 0, words, words.length - more.length, more.length);
        CommandLine line = Balsa.commandLine();
        line.setOut(new PrintWriter(out, true));
        line.setErr(new PrintWriter(err, true));
        return line.execute(words);
    }
}
