package dev.balsa.node.system.monitoring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.balsa.node.client.RespClient;
import dev.balsa.node.testkit.LocalNode;
import dev.balsa.proto.resp.RespReply;
import dev.balsa.testkit.Integration;
import dev.balsa.testkit.RawClient;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** COMMANDLOG, HOTKEYS, CLUSTERSCAN and CLUSTER SLOT-STATS on three nodes with three groups. */
@Integration
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ServerFeaturesTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private List<LocalNode> nodes;
    private RawClient client;

    @BeforeAll
    void start(@TempDir Path directory) {
        nodes = LocalNode.startCluster(directory, LocalNode.members(3), "--groups", "3");
        client = RawClient.connect(nodes.getFirst().port());
        await().atMost(TIMEOUT).until(() -> client.call("CLUSTERSCAN 0"), reply -> reply.startsWith("*"));
    }

    @BeforeEach
    void empty() {
        await().atMost(TIMEOUT).until(() -> client.call("FLUSHALL"), "+OK"::equals);
    }

    @AfterAll
    void stop() throws Exception {
        client.close();
        for (LocalNode node : nodes) {
            try (RespClient admin = new RespClient("127.0.0.1", node.port(), (int) TIMEOUT.toMillis())) {
                node.stop(admin, "NOSAVE", "NOW");
            }
        }
    }

    @Test
    void statistics_count_the_errors_in_a_transaction_and_the_writes_refused_for_memory() throws IOException {
        client.pipeline(List.of("SET a x", "CONFIG RESETSTAT", "MULTI", "INCR a", "LPOP a", "EXEC"));
        client.call("CONFIG SET maxmemory 1 maxmemory-policy noeviction");
        String refused = client.call("APPEND a y");
        client.call("CONFIG SET maxmemory 0");

        assertThat(refused).startsWith("-OOM");
        assertThat(client.call("INFO errorstats"))
                .contains("errorstat_ERR:count=1", "errorstat_WRONGTYPE:count=1", "errorstat_OOM:count=1");
        assertThat(client.call("INFO commandstats"))
                .containsPattern("cmdstat_append:calls=0,\\S*rejected_calls=1,failed_calls=0");
    }

    @Test
    void every_node_reports_the_large_requests_and_replies_of_all_groups() throws IOException {
        List<String> add = new ArrayList<>(List.of("RPUSH", "{a}list"));
        add.addAll(Collections.nCopies(2_000, "x".repeat(1_000)));
        client.send(add.toArray(String[]::new));
        assertThat(client.reply()).isEqualTo(":2000");
        assertThat(client.pipeline(
                        List.of("SETRANGE {b}text 2000000 x", "LRANGE {a}list 0 -1", "GET {b}text", "GET c")))
                .hasSize(4);

        for (LocalNode node : nodes) {
            try (RawClient other = RawClient.connect(node.port())) {
                assertThat(other.call("COMMANDLOG LEN large-request")).isEqualTo(":1");
                assertThat(other.call("COMMANDLOG GET -1 large-reply"))
                        .startsWith("*2 ")
                        .contains(":2018007 ", "LRANGE", ":2000013 ", "{b}text");
            }
        }
        assertThat(client.pipeline(List.of("COMMANDLOG RESET large-reply", "COMMANDLOG LEN large-reply")))
                .containsExactly("+OK", ":0");
    }

    @Test
    void hot_keys_are_found_among_many_others() throws IOException {
        assertThat(client.call("HOTKEYS START METRICS 1 CPU SLOTS 2 7 7")).contains("duplicate slot number");
        assertThat(client.call("HOTKEYS START METRICS 1 CPU SLOTS 1 7 SLOTS 1 8"))
                .contains("already specified");
        assertThat(client.call("HOTKEYS START METRICS 2 CPU NET COUNT 2")).isEqualTo("+OK");
        assertThat(client.call("HOTKEYS RESET")).contains("in progress");

        for (int round = 0; round < 100; round++) {
            List<String> reads = new ArrayList<>(List.of("GET {a}hot", "GET {a}hot", "GET {b}warm"));
            IntStream.range(round * 100, round * 100 + 100).forEach(i -> reads.add("GET " + i));
            client.pipeline(reads);
        }

        assertThat(client.pipeline(List.of("HOTKEYS STOP", "HOTKEYS STOP"))).containsExactly("+OK", "$-1");
        assertThat(client.call("HOTKEYS GET"))
                .startsWith("*1 ")
                .contains("tracking-active :0")
                .containsPattern("by-net-bytes \\*4 \\$6 \\{a}hot :\\d+ \\$7 \\{b}warm :\\d+$");
        assertThat(client.pipeline(List.of("HOTKEYS RESET", "HOTKEYS GET"))).containsExactly("+OK", "$-1");
    }

    @Test
    void a_cluster_scan_returns_every_key_once() throws IOException {
        List<String> keys = IntStream.range(0, 500).mapToObj(i -> "key" + i).toList();
        client.pipeline(keys.stream().map(key -> "SET " + key + " 1").toList());
        client.pipeline(List.of("SET {a}1 1", "SADD {a}2 1"));

        assertThat(scan("MATCH", "key*", "COUNT", "7")).containsExactlyInAnyOrderElementsOf(keys);
        assertThat(scan("SLOT", "15495", "MATCH", "{*", "COUNT", "1")).containsExactlyInAnyOrder("{a}1", "{a}2");
        assertThat(scan("TYPE", "set", "COUNT", "1000")).containsExactly("{a}2");
        assertThat(client.call("CLUSTERSCAN 0-{}-0")).isEqualTo("-ERR Invalid cursor");
    }

    private List<String> scan(String... options) throws IOException {
        List<String> found = new ArrayList<>();
        String cursor = "0";
        do {
            client.send(Stream.concat(Stream.of("CLUSTERSCAN", cursor), Stream.of(options))
                    .toArray(String[]::new));
            List<RespReply> reply = ((RespReply.Array) client.tree()).items();
            cursor = ((RespReply.Bulk) reply.getFirst()).text();
            ((RespReply.Array) reply.getLast()).items().forEach(key -> found.add(((RespReply.Bulk) key).text()));
        } while (!cursor.equals("0"));
        return found;
    }

    @Test
    void the_leader_of_a_slot_reports_its_keys_and_traffic() throws IOException {
        assertThat(client.call("CLUSTER SLOT-STATS ORDERBY cpu-usec")).contains("Unrecognized sort metric");
        assertThat(client.call("CONFIG SET cluster-slot-stats-enabled yes")).isEqualTo("+OK");

        client.pipeline(List.of("SET {a}1 1", "SET {a}2 1", "SET b 1"));

        assertThat(client.call("BALSA AT * CLUSTER SLOT-STATS SLOTSRANGE 15495 15495"))
                .containsOnlyOnce("key-count")
                .contains("key-count :2", "network-bytes-in :60", "network-bytes-out :10");
        assertThat(client.call("BALSA AT * CLUSTER SLOT-STATS ORDERBY network-bytes-in LIMIT 1"))
                .contains(":15495 ");
    }

    @Test
    void a_read_does_not_renew_a_key_under_an_lrm_policy() throws IOException {
        assertThat(client.call("CONFIG SET maxmemory-policy allkeys-lrm")).isEqualTo("+OK");
        for (String type : List.of("SET text", "SADD set", "RPUSH list")) {
            client.call(type + " " + "x".repeat(10_000));
        }

        await().atMost(TIMEOUT)
                .until(
                        () -> client.pipeline(List.of("GET text", "SCARD set", "LLEN list", "OBJECT IDLETIME list"))
                                .getLast(),
                        idle -> Long.parseLong(idle.substring(1)) >= 2);

        for (String write : List.of("APPEND text y", "SADD set y", "RPUSH list y")) {
            String idle = "OBJECT IDLETIME " + write.split(" ", -1)[1];
            List<String> replies = client.pipeline(List.of(idle, write, idle));
            assertThat(Long.parseLong(replies.getLast().substring(1)))
                    .as(write)
                    .isLessThan(Long.parseLong(replies.getFirst().substring(1)));
        }
    }

    @Test
    void a_cancelled_save_is_no_failure() throws IOException {
        await().atMost(TIMEOUT)
                .until(
                        () -> client.pipeline(List.of("BGSAVE", "BGSAVE CANCEL"))
                                .getLast(),
                        "+Background saving cancelled"::equals);

        await().atMost(TIMEOUT).until(() -> client.call("BGSAVE CANCEL"), reply -> reply.contains("not in progress"));
        assertThat(client.call("INFO persistence")).contains("rdb_last_bgsave_status:ok");
    }

    @Test
    void a_safe_shutdown_is_refused_if_it_would_cost_the_quorum(@TempDir Path directory) throws Exception {
        List<LocalNode> pair = LocalNode.startCluster(directory, LocalNode.members(2));
        try (RespClient first = pair.getFirst().connect();
                RespClient second = pair.getLast().connect();
                RawClient asking = RawClient.connect(pair.getFirst().port())) {
            assertThat(asking.call("SHUTDOWN SAFE")).startsWith("-ERR SHUTDOWN SAFE refused");

            pair.getFirst().stop(first, "SAFE", "FORCE", "NOW");
            pair.getLast().stop(second, "NOW");
        }
    }
}
