package dev.balsa.node.system.connections;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.balsa.node.testkit.LocalNode;
import dev.balsa.testkit.Integration;
import dev.balsa.testkit.RawClient;
import dev.balsa.testkit.Seed;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Every feature that observes or restricts commands applies to each command of a pipeline, which may be in a run. */
@Integration
class PipelinesTest {
    private static final List<String> WRITES = List.of("SET a 1", "INCR a", "GET a", "LPUSH a x", "SET b 2");
    private static final List<String> READS = List.of("GET a", "LLEN a", "GET missing", "GET b");

    private static LocalNode node;
    private RawClient client;
    private RawClient other;

    @BeforeAll
    static void start(@TempDir Path directory) {
        node = LocalNode.start(directory);
        node.connect().close();
    }

    @AfterAll
    static void stop() throws Exception {
        node.stop();
    }

    @BeforeEach
    void connect() throws IOException {
        client = new RawClient(node.port());
        other = new RawClient(node.port());
        other.pipeline(List.of("CLIENT UNPAUSE", "CONFIG SET maxmemory 0", "FLUSHALL"));
    }

    @AfterEach
    void disconnect() throws IOException {
        client.close();
        other.close();
    }

    private void writeAndRead() throws IOException {
        assertThat(client.pipeline(WRITES))
                .map(reply -> reply.split(" Operation", -1)[0])
                .containsExactly("+OK", ":2", "$1 2", "-WRONGTYPE", "+OK");
        assertThat(client.pipeline(READS))
                .map(reply -> reply.split(" Operation", -1)[0])
                .containsExactly("$1 2", "-WRONGTYPE", "$-1", "$1 2");
    }

    @Test
    void statistics_count_each_command() throws IOException {
        other.call("CONFIG RESETSTAT");

        writeAndRead();

        assertThat(other.call("INFO everything"))
                .contains(
                        "cmdstat_set:calls=2,",
                        "cmdstat_get:calls=4,",
                        "cmdstat_incr:calls=1,",
                        "errorstat_WRONGTYPE:count=2")
                .containsPattern("cmdstat_llen:calls=1,\\S*failed_calls=1")
                .contains("keyspace_misses:1");
    }

    @Test
    void reads_that_are_executed_together_are_counted_once_each() throws IOException {
        client.pipeline(List.of("SET a 1", "HSET h f " + "x".repeat(100_000)));
        other.call("CONFIG RESETSTAT");

        client.pipeline(List.of("GET a", "GET missing", "STRLEN a", "GET a"));
        client.pipeline(List.of("GET a", "GET missing", "HGET h f", "GET a"));

        assertThat(other.call("INFO everything"))
                .contains("cmdstat_get:calls=6,", "cmdstat_hget:calls=1,", "keyspace_hits:6", "keyspace_misses:2");
        assertThat(other.call("LATENCY HISTOGRAM get strlen hget"))
                .containsPattern(" get .{1,12}calls :6 ")
                .containsPattern(" strlen .{1,12}calls :1 ")
                .containsPattern(" hget .{1,12}calls :1 ");
    }

    @Test
    void writes_that_are_answered_together_keep_their_order_around_an_error_and_a_long_reply() throws IOException {
        String value = "x".repeat(5_000);
        client.pipeline(List.of("SET text a", "RPUSH list " + value));
        other.call("CONFIG RESETSTAT");

        assertThat(client.pipeline(List.of("INCR n", "INCR n", "INCR text", "INCR n")))
                .map(reply -> reply.substring(0, 2))
                .containsExactly(":1", ":2", "-E", ":3");
        assertThat(client.pipeline(List.of("INCR n", "LPOP list", "INCR n")))
                .containsExactly(":4", "$5000 " + value, ":5");
        assertThat(client.pipeline(List.of("INCR n", "SET n 0", "INCR n"))).containsExactly(":6", "+OK", ":1");
        assertThat(client.pipeline(List.of("INCR n", "INCR n"))).containsExactly(":2", ":3");

        assertThat(other.call("LATENCY HISTOGRAM incr")).contains("calls :10 ");
        assertThat(other.call("INFO commandstats")).containsPattern("cmdstat_incr:calls=10,\\S*failed_calls=1");
    }

    /** The replies vary in size, and some are errors, so reads are executed together up to every kind of limit. */
    @Test
    void every_read_has_the_same_reply_in_a_pipeline_as_alone() throws IOException {
        long seed = Seed.of(PipelinesTest.class);
        Random random = new Random(seed);
        List<String> reads = new ArrayList<>(List.of("GET missing", "TTL missing", "GET expired"));
        client.call("SET expired 1 PXAT 1");
        for (int bytes : new int[] {1, 100, 5_000, 20_000, 100_000}) {
            String value = "v".repeat(bytes);
            client.pipeline(List.of("SET s" + bytes + " " + value, "HSET h" + bytes + " f " + value));
            for (String read : List.of("GET s%d", "STRLEN s%d", "HGET h%d f", "HGETALL h%d", "TYPE h%d", "HLEN s%d")) {
                reads.add(read.formatted(bytes));
            }
        }
        Map<String, String> alone = new HashMap<>();
        for (String read : reads) {
            alone.put(read, other.call(read));
        }

        for (int i = 0; i < 200; i++) {
            List<String> pipeline = random.ints(2 + random.nextInt(20), 0, reads.size())
                    .mapToObj(reads::get)
                    .toList();
            assertThat(client.pipeline(pipeline)
                            .equals(pipeline.stream().map(alone::get).toList()))
                    .as("seed %d: %s", seed, pipeline)
                    .isTrue();
        }
    }

    @Test
    void a_missing_key_in_a_run_raises_its_event() throws IOException {
        other.call("CONFIG SET notify-keyspace-events Em");
        other.call("SUBSCRIBE __keyevent@0__:keymiss");

        client.pipeline(List.of("GET first", "GET second"));

        assertThat(other.replies(2))
                .map(event -> event.substring(event.lastIndexOf(' ') + 1))
                .containsExactly("first", "second");
        client.call("CONFIG SET notify-keyspace-events E");
    }

    @Test
    void the_slow_log_has_each_command() throws IOException {
        other.call("CONFIG SET slowlog-log-slower-than 0");
        other.call("SLOWLOG RESET");

        writeAndRead();

        String log = other.call("SLOWLOG GET -1");
        other.call("CONFIG SET slowlog-log-slower-than 10000");
        assertThat(log)
                .containsSubsequence(
                        "GET $1 b",
                        "GET $7 missing",
                        "LLEN",
                        "GET $1 a",
                        "SET $1 b",
                        "LPUSH",
                        "GET $1 a",
                        "INCR",
                        "SET $1 a");
    }

    @Test
    void a_monitor_sees_each_command() throws IOException {
        other.call("MONITOR");

        writeAndRead();

        assertThat(other.replies(WRITES.size() + READS.size()))
                .map(line -> line.substring(line.indexOf('"')).replace("\"", ""))
                .containsSequence(WRITES)
                .containsSequence(READS);
    }

    @Test
    void a_tracking_client_is_told_about_each_key_that_it_has_read() throws IOException {
        client.call("HELLO 3");
        client.call("CLIENT TRACKING ON");
        client.pipeline(List.of("GET a", "GET b", "GET c"));

        for (String key : List.of("a", "b", "c")) {
            other.pipeline(List.of("SET x 1", "SET " + key + " 1", "SET y 1"));
            assertThat(client.reply()).contains("invalidate").endsWith(key);
        }
    }

    @Test
    void the_acl_applies_to_each_command() throws IOException {
        other.call("ACL SETUSER limited on nopass ~a ~b +get +set");
        client.call("AUTH limited any");

        List<String> replies =
                client.pipeline(List.of("SET a 1", "SET b 1", "SET c 1", "INCR a", "GET a", "GET b", "GET c"));

        assertThat(replies)
                .map(reply -> reply.split(" ", -1)[0])
                .containsExactly("+OK", "+OK", "-NOPERM", "-NOPERM", "$1", "$1", "-NOPERM");
        assertThat(other.pipeline(List.of("GET a", "GET c"))).containsExactly("$1 1", "$-1");
    }

    @Test
    void client_reply_skips_only_the_next_command() throws IOException {
        client.sendPipeline(List.of("CLIENT REPLY SKIP", "INCR n", "INCR n", "INCR n"));

        assertThat(client.replies(2)).containsExactly(":2", ":3");
    }

    @Test
    void a_pause_holds_back_the_writes() throws IOException {
        other.call("CLIENT PAUSE 600000 WRITE");
        client.sendPipeline(List.of("INCR n", "INCR n"));
        await().until(() -> other.call("INFO clients").contains("blocked_clients:1"));
        assertThat(other.call("GET n")).isEqualTo("$-1");

        other.call("CLIENT UNPAUSE");

        assertThat(client.replies(2)).containsExactly(":1", ":2");
    }

    @Test
    void a_full_server_rejects_only_the_writes_that_need_memory() throws IOException {
        client.call("SET a 1");
        other.call("CONFIG SET maxmemory 1");
        await().until(() -> client.call("SET a 1").startsWith("-OOM"));

        List<String> replies = client.pipeline(List.of("DEL a", "SET b 1", "DEL b"));

        assertThat(replies).map(reply -> reply.split(" ", -1)[0]).containsExactly(":1", "-OOM", ":0");
    }

    @Test
    void a_long_reply_keeps_its_place() throws IOException {
        String value = "x".repeat(3 << 20);
        client.call("MSET a 1 long " + value + " b 2");

        assertThat(client.pipeline(List.of("GET a", "GET long", "GET b", "GET long", "GET a")))
                .map(String::length)
                .containsExactly(4, value.length() + 9, 4, value.length() + 9, 4);
    }
}
