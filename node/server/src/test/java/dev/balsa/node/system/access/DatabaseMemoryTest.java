package dev.balsa.node.system.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.balsa.node.testkit.LocalNode;
import dev.balsa.testkit.Integration;
import dev.balsa.testkit.RawClient;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** {@code database-memory} on a node with three groups. The hash tags a, b and c are in different groups. */
@Integration
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class DatabaseMemoryTest {
    private static final String VALUE = "x".repeat(1_000);
    private static final String FULL = "OOM command not allowed when used memory of database 2 > 'database-memory'.";
    private static final int PIPELINE = 50;

    private LocalNode node;
    private RawClient client;

    @BeforeAll
    void start(@TempDir Path directory) {
        node = LocalNode.start(directory, "--groups", "3");
        client = RawClient.connect(node.port());
        await().atMost(Duration.ofMinutes(1)).until(() -> client.call("FLUSHALL"), "+OK"::equals);
    }

    @BeforeEach
    void reset() throws IOException {
        assertThat(client.pipeline(List.of("FLUSHALL", "CONFIG SET maxmemory 0 maxmemory-policy noeviction")))
                .containsOnly("+OK");
        assertThat(limit("1 1mb allkeys-lru 2 100kb noeviction")).isEqualTo("+OK");
    }

    @AfterAll
    void stop() throws Exception {
        client.close();
        node.stop();
    }

    @Test
    void a_cache_stays_at_its_limit_and_evicts_no_other_key() throws IOException {
        fill(0, "job", 500);
        fill(2, "job", 50);

        // One group after the other, so that a group has to evict for another.
        for (String tag : List.of("{a}", "{b}", "{c}")) {
            fill(1, tag, 3_500);
        }

        await().atMost(Duration.ofMinutes(1)).until(() -> figure(1, "bytes"), bytes -> bytes <= 1 << 20);
        assertThat(figure(1, "bytes")).isGreaterThan(1 << 19);
        assertThat(figure(1, "evicted_keys")).isGreaterThan(9_000);
        assertThat(List.of(figure(0, "keys"), figure(2, "keys"))).containsExactly(500L, 50L);
    }

    @Test
    void a_full_node_evicts_from_the_largest_cache_and_spares_a_queue() throws IOException {
        assertThat(limit("1 0 allkeys-lfu 2 0 noeviction")).isEqualTo("+OK");
        assertThat(client.call("CONFIG SET maxmemory 8mb maxmemory-policy allkeys-lru"))
                .isEqualTo("+OK");
        fill(3, "small", 100);
        fill(1, "large", 6_000);

        fill(2, "job", 3_000);

        await().atMost(Duration.ofMinutes(1)).until(() -> figure(1, "keys"), keys -> keys < 5_000);
        assertThat(List.of(figure(2, "keys"), figure(3, "keys"))).containsExactly(3_000L, 100L);
    }

    @Test
    void a_full_node_refuses_writes_when_only_protected_keys_remain() throws IOException {
        assertThat(limit("2 0 noeviction")).isEqualTo("+OK");
        fill(2, "job", 2_000);

        assertThat(client.call("CONFIG SET maxmemory 1mb maxmemory-policy allkeys-lru"))
                .isEqualTo("+OK");

        await().atMost(Duration.ofMinutes(1)).until(() -> client.call("SET job0 1 NX"), r -> r.startsWith("-OOM"));
        assertThat(figure(2, "keys")).isEqualTo(2_000);
    }

    @Test
    void no_kind_of_write_adds_to_a_full_database() throws IOException {
        overfillSecond();
        List<List<String>> writes = List.of(
                List.of("SELECT 2", "SET new 1"),
                List.of("SELECT 2", "LPUSH {a}1 1", "LPUSH {a}2 1"),
                List.of("SELECT 2", "MSET {a} 1 {b} 1"),
                List.of("SELECT 2", "MULTI", "SET {a} 1", "EXEC"),
                List.of("SELECT 2", "MULTI", "SET {a} 1", "SET {b} 1", "EXEC"),
                List.of("SELECT 2", "MULTI", "EVAL return(redis.call('set',KEYS[1],1)) 1 {a}", "EXEC"),
                List.of("SELECT 2", "EVAL return(redis.call('set',KEYS[1],1)) 1 {a}"),
                List.of("SELECT 0", "MULTI", "SELECT 2", "SET {a} 1", "EXEC"),
                List.of("SELECT 0", "EVAL redis.call('select',2);redis.call('set',KEYS[1],1) 1 {a}"),
                List.of("SELECT 0", "EVAL redis.call('move',KEYS[1],2) 1 source"),
                List.of("SELECT 0", "MOVE source 2"),
                List.of("SELECT 0", "COPY source {source}2 DB 2"),
                List.of("SELECT 0", "COPY source {b} DB 2"));
        assertThat(client.pipeline(List.of("SELECT 0", "SET source 1"))).containsOnly("+OK");

        for (List<String> write : writes) {
            assertThat(client.pipeline(write).getLast()).as("%s", write).contains(FULL);
        }

        assertThat(figure(2, "keys")).isEqualTo(200);
        assertThat(figure(2, "refused_writes")).isPositive();
    }

    @Test
    void a_full_database_can_be_emptied_and_does_not_affect_the_others() throws IOException {
        overfillSecond();

        assertThat(client.pipeline(List.of("SELECT 0", "SET a 1", "EVAL return(redis.call('set',KEYS[1],1)) 1 b")))
                .containsOnly("+OK");
        assertThat(client.pipeline(List.of(
                        "SELECT 2", "DEL job0", "MOVE job1 0", "EVAL return(redis.call('del',KEYS[1])) 1 job2")))
                .containsExactly("+OK", ":1", ":1", ":1");
        assertThat(client.call("FLUSHDB")).isEqualTo("+OK");

        await().atMost(Duration.ofMinutes(1)).until(() -> client.call("SET a 1"), "+OK"::equals);
    }

    @Test
    void databases_with_different_policies_are_not_swapped() throws IOException {
        fill(2, "job", 1);

        assertThat(client.call("SWAPDB 1 2")).startsWith("-ERR databases 1 and 2 have different eviction policies");
        assertThat(client.pipeline(List.of("MULTI", "SWAPDB 2 1", "EXEC")).getLast())
                .contains("different eviction policies");
        assertThat(client.call("SWAPDB 0 2")).isEqualTo("+OK");

        assertThat(client.pipeline(List.of("SELECT 0", "DBSIZE"))).containsExactly("+OK", ":1");
    }

    @Test
    void a_client_sees_the_policy_and_the_statistics_of_its_database() throws IOException {
        assertThat(limit("1 0 allkeys-lfu")).isEqualTo("+OK");
        fill(1, "key", 1);

        assertThat(client.call("INFO memory")).contains("maxmemory_policy:allkeys-lfu");
        assertThat(client.call("OBJECT FREQ key0")).isEqualTo(":5");
        fill(0, "key", 1);
        assertThat(client.call("INFO memory")).contains("maxmemory_policy:noeviction");
        assertThat(client.call("OBJECT FREQ key0")).startsWith("-ERR An LFU maxmemory policy is not selected");
    }

    @Test
    void invalid_rows_change_nothing() throws IOException {
        assertThat(limit("16 1mb noeviction")).contains("there is no database 16");
        assertThat(limit("1 1mb")).contains("<database> <bytes> <policy>");
        assertThat(limit("1 1mb lru")).contains("'lru'");

        assertThat(client.call("CONFIG GET database-memory")).endsWith("1 1048576 allkeys-lru 2 102400 noeviction");
    }

    private void overfillSecond() throws IOException {
        assertThat(limit("")).isEqualTo("+OK");
        fill(2, "job", 200);
        assertThat(limit("2 1kb noeviction")).isEqualTo("+OK");
        await().atMost(Duration.ofMinutes(1))
                .until(() -> client.call("BALSA HEALTH"), health -> health.contains("database 2 uses"));
    }

    private String limit(String rows) throws IOException {
        client.send("CONFIG", "SET", "database-memory", rows);
        return client.reply();
    }

    private void fill(int database, String prefix, int keys) throws IOException {
        assertThat(client.call("SELECT " + database)).isEqualTo("+OK");
        for (int first = 0; first < keys; first += PIPELINE) {
            List<String> writes = IntStream.range(first, Math.min(keys, first + PIPELINE))
                    .mapToObj(i -> "SET " + prefix + i + " " + VALUE)
                    .toList();
            assertThat(client.pipeline(writes)).as(prefix + first).containsOnly("+OK");
        }
    }

    private long figure(int database, String name) throws IOException {
        assertThat(client.call("SELECT " + database)).isEqualTo("+OK");
        if (name.equals("keys")) {
            return Long.parseLong(client.call("DBSIZE").substring(1));
        }
        Pattern field = Pattern.compile("memory_db" + database + ":\\S*?\\b" + name + "=(\\d+)");
        return await().atMost(Duration.ofMinutes(1))
                .until(
                        () -> field.matcher(client.call("INFO balsa_databases"))
                                .results()
                                .mapToLong(found -> Long.parseLong(found.group(1)))
                                .sum(),
                        value -> value > 0);
    }
}
