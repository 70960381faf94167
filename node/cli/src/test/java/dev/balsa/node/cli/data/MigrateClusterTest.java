package dev.balsa.node.cli.data;

import static dev.balsa.node.cli.data.RedisCluster.until;
import static dev.balsa.node.testkit.LocalServer.ask;
import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.node.cli.Balsa;
import dev.balsa.node.client.RespClient;
import dev.balsa.node.testkit.LocalNode;
import dev.balsa.testkit.Nightly;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** {@code balsa migrate} from a Redis Cluster that keeps serving writes. */
@Nightly
class MigrateClusterTest {
    private static final int SECONDS = 60;
    private static final int KEYS = 300;

    private final StringWriter out = new StringWriter();

    @TempDir
    private Path directory;

    private int run(String... words) {
        CommandLine line = Balsa.commandLine();
        line.setOut(new PrintWriter(out, true));
        line.setErr(new PrintWriter(out, true));
        return line.execute(words);
    }

    private static void count(RedisCluster redis) throws IOException {
        for (int i = 0; i < KEYS; i++) {
            assertThat(redis.run("INCR", "n:" + i)).doesNotContain("ERR");
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void all_masters_move_over_and_one_fails_over_meanwhile(int groups) throws Exception {
        try (RedisCluster redis = RedisCluster.start(directory, 3)) {
            LocalNode node =
                    LocalNode.start(Files.createDirectory(directory.resolve("balsa")), "--groups", "" + groups);
            String from = "redis://127.0.0.1:" + redis.port(1);
            String to = "127.0.0.1:" + node.port();
            try (RespClient target = node.connect()) {
                for (int i = 0; i < 3; i++) {
                    ask(
                            redis.client(i),
                            "FUNCTION",
                            "LOAD",
                            "#!lua name=one\nredis.register_function('one', function() return 1 end)");
                }
                count(redis);
                var migration = CompletableFuture.supplyAsync(
                        () -> run("migrate", from, "--to", to, "--spool", directory.toString()));
                until(() -> ask(target, "GET", "n:299").contains("1"));
                count(redis);
                redis.failOver();
                count(redis);
                until(() -> ask(target, "GET", "n:299").contains("3"));
                // Only the keys of one master are deleted; those of the others remain.
                ask(redis.client(2), "FLUSHALL");
                for (int i = 0; i < 3; i++) {
                    ask(redis.client(i), "FUNCTION", "FLUSH");
                }
                redis.run("SET", "last", "1");
                until(() -> run("migrate", "verify", from, "--to", to) == 0);
                assertThat(out.toString()).contains("all equal");
                until(() -> run("migrate", "finish", from, "--to", to) == 0);
                assertThat(migration.get(SECONDS, TimeUnit.SECONDS))
                        .as(out.toString())
                        .isZero();
                assertThat(redis.run("SET", "late", "1")).contains("NOREPLICAS");
                assertThat(ask(target, "SET", "late", "1")).contains("OK");
                assertThat(ask(target, "DBSIZE")).doesNotContain("" + KEYS);
                for (int i = 0; i < KEYS; i++) {
                    assertThat(ask(target, "GET", "n:" + i)).isEqualTo(redis.run("GET", "n:" + i));
                }
            } finally {
                node.stop();
            }
        }
    }

    @Test
    void it_stops_when_slots_move_at_the_source_and_then_begins_anew() throws Exception {
        try (RedisCluster redis = RedisCluster.start(directory, 2)) {
            LocalNode node = LocalNode.start(Files.createDirectory(directory.resolve("balsa")));
            String[] words = {
                "migrate",
                "redis://127.0.0.1:" + redis.port(0),
                "--to",
                "127.0.0.1:" + node.port(),
                "--spool",
                directory.toString()
            };
            try (RespClient target = node.connect()) {
                redis.run("SET", "foo", "1");
                var migration = CompletableFuture.supplyAsync(() -> run(words));
                until(() -> ask(target, "GET", "foo").contains("1"));
                String first = ask(redis.client(0), "CLUSTER", "MYID").replaceAll(".*([0-9a-f]{40}).*", "$1");
                // Use an empty slot, because Redis requires that keys are migrated first.
                for (int i : new int[] {0, 1}) {
                    ask(redis.client(i), "CLUSTER", "SETSLOT", "16000", "NODE", first);
                }
                assertThat(migration.get(SECONDS, TimeUnit.SECONDS)).isEqualTo(2);
                assertThat(out.toString()).contains("slots have moved").doesNotContain("\tat ");
                assertThat(run("migrate", "finish", words[1], "--to", words[3])).isEqualTo(2);
                redis.run("SET", "bar", "2");
                var again = CompletableFuture.supplyAsync(() -> run(words));
                until(() -> ask(target, "GET", "bar").contains("2"));
                until(() -> run("migrate", "finish", words[1], "--to", words[3]) == 0);
                assertThat(again.get(SECONDS, TimeUnit.SECONDS)).isZero();
                ask(target, "FLUSHALL");
                assertThat(run("migrate", words[1], "--to", words[3], "--by", "scan"))
                        .as(out.toString())
                        .isZero();
                assertThat(ask(target, "MGET", "foo", "bar")).contains("1", "2");
            } finally {
                node.stop();
            }
        }
    }
}
