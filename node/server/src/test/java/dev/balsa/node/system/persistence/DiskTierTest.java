package dev.balsa.node.system.persistence;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.balsa.node.client.RespClient;
import dev.balsa.node.testkit.LocalNode;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.testkit.Integration;
import dev.balsa.testkit.Ports;
import dev.balsa.testkit.RawClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Nodes with several times as much data as {@code maxmemory}. */
@Integration
class DiskTierTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final long MEMORY_BYTES = 8 << 20;
    private static final int KEYS = 40_000;
    private static final int PIPELINE = 200;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    private final List<LocalNode> nodes = new ArrayList<>();
    private final List<RawClient> clients = new ArrayList<>();

    @AfterEach
    void stop() throws Exception {
        for (RawClient client : clients) {
            client.close();
        }
        for (LocalNode node : nodes) {
            if (!node.hasEnded()) {
                try (RespClient client = new RespClient("127.0.0.1", node.port(), 60_000)) {
                    node.stop(client, "NOSAVE", "NOW", "FORCE");
                }
            }
        }
    }

    private static String[] options(String more) {
        return ("--warm-up no --maxmemory " + MEMORY_BYTES + " --tier-placement coldest " + more).split(" ", -1);
    }

    private RawClient start(String more) throws IOException {
        return connect(LocalNode.start(directory, options(more)));
    }

    private RawClient connect(LocalNode node) throws IOException {
        nodes.add(node);
        node.connect().close();
        RawClient client = RawClient.connect(node.port());
        client.socket().setSoTimeout(60_000);
        clients.add(client);
        return client;
    }

    private static String value(int key) {
        byte[] bytes = new byte[750];
        new SplittableRandom(key).nextBytes(bytes);
        return Base64.getEncoder().encodeToString(bytes);
    }

    private static void expect(
            RawClient client, int from, int to, IntFunction<String> command, IntFunction<String> reply)
            throws IOException {
        for (int first = from; first < to; first += PIPELINE) {
            List<Integer> numbers = IntStream.range(first, Math.min(to, first + PIPELINE))
                    .boxed()
                    .toList();
            List<String> replies =
                    client.pipeline(numbers.stream().map(command::apply).toList());
            for (int i : numbers) {
                assertThat(replies.get(i - first)).as(command.apply(i)).endsWith(reply.apply(i));
            }
        }
    }

    private static void fill(RawClient client, int from, int to) throws IOException {
        expect(
                client,
                from,
                to,
                i -> (i % 4 == 0 ? "HSET k" + i + " f " : "SET k" + i + " ") + value(i),
                i -> i % 4 == 0 ? ":1" : "+OK");
    }

    private static void verify(RawClient client, int from, int to) throws IOException {
        expect(client, from, to, i -> i % 4 == 0 ? "HGET k" + i + " f" : "GET k" + i, DiskTierTest::value);
    }

    private static String field(RawClient client, String name) throws IOException {
        return client.call("INFO everything").replaceFirst("(?s).* " + name + ":(\\S*).*", "$1");
    }

    private static long number(RawClient client, String name) throws IOException {
        return Long.parseLong(field(client, name));
    }

    private static void awaitWithinMemory(RawClient client) {
        await().atMost(TIMEOUT).until(() -> number(client, "used_memory") < MEMORY_BYTES);
    }

    private List<Path> files() throws IOException {
        try (Stream<Path> all = Files.list(directory.resolve("tier"))) {
            return all.filter(file -> !file.endsWith("scratch.lock")).toList();
        }
    }

    @Test
    void a_node_holds_five_times_its_memory_across_a_snapshot_and_a_restart() throws Exception {
        RawClient client = start("--groups 2 --tier-max-bytes 1gb");
        fill(client, 0, KEYS / 2);
        assertThat(client.call("BGREWRITEAOF")).startsWith("+");
        fill(client, KEYS / 2, KEYS);
        long writes = number(client, "tier_writes");
        verify(client, 0, KEYS);

        assertThat(number(client, "tier_used_bytes")).isGreaterThan(4 * MEMORY_BYTES);
        assertThat(number(client, "tier_writes") - writes)
                .as("values that reads have moved")
                .isLessThan(KEYS / 10);
        assertThat(number(client, "tier_blocking_reads")).isLessThan(KEYS / 100);
        assertThat(number(client, "used_memory_peak")).isLessThan(2 * MEMORY_BYTES);
        nodes.getFirst().stop();
        assertThat(files()).isEmpty();

        client = start("--groups 2 --tier-max-bytes 1gb");
        awaitWithinMemory(client);
        verify(client, 0, KEYS);
    }

    @Test
    void the_tier_is_enabled_and_disabled_while_the_node_serves() throws IOException {
        RawClient client = start("--tier-max-bytes 0 --maxmemory 0");
        fill(client, 0, KEYS / 2);
        expect(client, 0, 5_000, i -> "RPUSH list " + value(i), i -> ":" + (i + 1));
        String digest = client.call("DEBUG DIGEST-VALUE list k0 k1");
        assertThat(field(client, "tier_state")).isEqualTo("off");
        assertThat(client.call("BALSA HOTKEYS x")).isEqualTo("-ERR syntax error");
        assertThat(directory.resolve("tier")).doesNotExist();

        assertThat(client.call("CONFIG SET maxmemory " + MEMORY_BYTES + " tier-max-bytes 1gb"))
                .isEqualTo("+OK");
        awaitWithinMemory(client);
        assertThat(number(client, "tier_parts")).isPositive();

        assertThat(client.call("CONFIG SET tier-max-bytes 0")).isEqualTo("+OK");
        assertThat(field(client, "tier_state")).isEqualTo("draining");
        assertThat(client.call("SET more 1")).startsWith("-OOM");
        verify(client, 0, KEYS / 2);
        assertThat(number(client, "used_memory")).isLessThan(MEMORY_BYTES * 5 / 4);

        assertThat(client.call("CONFIG SET maxmemory 0")).isEqualTo("+OK");
        await().atMost(TIMEOUT).until(() -> field(client, "tier_state").equals("off") && files().isEmpty());
        verify(client, 0, KEYS / 2);
        assertThat(client.call("DEBUG DIGEST-VALUE list k0 k1")).isEqualTo(digest);
    }

    @Test
    void the_eviction_policy_applies_only_when_the_tier_is_full() throws IOException {
        RawClient client = start("--tier-max-bytes 16mb --maxmemory-policy allkeys-lru");
        fill(client, 0, 15_000);
        assertThat(number(client, "evicted_keys")).isZero();
        fill(client, 15_000, KEYS);
        assertThat(number(client, "evicted_keys")).isBetween(15_000L, 25_000L);
        assertThat(number(client, "tier_used_bytes")).isLessThan(18 << 20);

        assertThat(client.call("CONFIG SET maxmemory-policy noeviction tier-max-bytes 8mb"))
                .isEqualTo("+OK");
        // Writes pass while an earlier eviction is in flight.
        await().atMost(TIMEOUT).until(() -> client.call("SET more 1").matches("-OOM.*tier-max-bytes.*"));
        assertThat(field(client, "tier_state")).isEqualTo("full");
        assertThat(client.pipeline(List.of("FLUSHALL"))).containsExactly("+OK");
        assertThat(client.call("SET more 1")).isEqualTo("+OK");
        await().atMost(TIMEOUT).until(() -> number(client, "tier_keys") == 0);
    }

    @Test
    void memory_that_is_full_of_small_values_refuses_writes() throws IOException {
        RawClient client = start("--tier-max-bytes 1gb");
        List<String> replies = List.of();
        for (int first = 0; replies.stream().allMatch("+OK"::equals); first += PIPELINE) {
            assertThat(first).isLessThan(400_000);
            replies = client.pipeline(IntStream.range(first, first + PIPELINE)
                    .mapToObj(i -> "SET small" + i + " " + "v".repeat(40))
                    .toList());
        }

        assertThat(replies).contains("-OOM command not allowed when used memory > 'maxmemory'.");
        assertThat(number(client, "tier_keys")).isZero();
    }

    @Test
    void the_limit_of_a_database_counts_its_cold_values() throws IOException {
        RawClient client = start("--tier-max-bytes 1gb --database-memory 0 20mb noeviction");
        fill(client, 0, 15_000);
        List<String> replies = new ArrayList<>();
        for (int i = 15_000; i < 21_000; i += PIPELINE) {
            replies.addAll(client.pipeline(IntStream.range(i, i + PIPELINE)
                    .mapToObj(key -> "SET k" + key + " " + value(key))
                    .toList()));
        }

        assertThat(replies.getLast()).startsWith("-OOM");
        assertThat(client.pipeline(List.of("SELECT 1", "SET k " + value(1)))).containsOnly("+OK");
    }

    @Test
    void the_backlog_of_a_list_and_of_a_stream_exceeds_the_memory() throws Exception {
        RawClient client = start("--tier-max-bytes 1gb");
        int count = KEYS / 2;
        expect(client, 0, count, i -> "LPUSH queue " + value(i), i -> ":" + (i + 1));
        expect(client, 0, count, i -> "XADD events " + (i + 1) + " f " + value(i), _ -> "-0");
        assertThat(client.call("XGROUP CREATE events workers 0")).isEqualTo("+OK");
        assertThat(client.call("BGREWRITEAOF")).startsWith("+");
        RawClient first = client;
        await().atMost(TIMEOUT).until(() -> number(first, "aof_rewrite_in_progress") == 0);
        nodes.getFirst().stop();

        client = start("--tier-max-bytes 1gb");
        awaitWithinMemory(client);
        expect(client, 0, count, _ -> "RPOP queue", DiskTierTest::value);
        expect(
                client,
                0,
                count,
                _ -> "XREADGROUP GROUP workers one COUNT 1 NOACK STREAMS events >",
                DiskTierTest::value);
        assertThat(number(client, "used_memory_peak")).isLessThan(2 * MEMORY_BYTES);
        assertThat(number(client, "tier_blocking_reads")).isLessThan(number(client, "tier_reads") / 2);
    }

    @Test
    void cold_values_migrate_to_another_group_also_if_they_exceed_the_size_of_a_command() throws IOException {
        int clusterPort = Ports.free();
        RawClient client =
                start("--groups 2 --tier-max-bytes 1gb --command-max-bytes 1mb --cluster-port " + clusterPort);
        assertThat(client.call("SETRANGE {a}long 2000000 end")).isEqualTo(":2000003");
        fill(client, 0, KEYS / 2);
        expect(client, 0, 10_000, i -> "XADD {a}events " + (i + 1) + " f " + value(i), _ -> "-0");
        expect(client, 0, 10_000, i -> "RPUSH {a}queue " + value(i), i -> ":" + (i + 1));

        try (RawClient admin = RawClient.connect(clusterPort)) {
            String id = admin.call("CLUSTER MIGRATION IMPORT 12000 16383").substring("$40 ".length());
            await().atMost(TIMEOUT)
                    .until(() -> admin.call("CLUSTER MIGRATION STATUS ID " + id).contains("completed"));
        }
        awaitWithinMemory(client);
        verify(client, 0, KEYS / 2);
        expect(client, 0, 10_000, i -> "XRANGE {a}events " + (i + 1) + " " + (i + 1), DiskTierTest::value);
        expect(client, 0, 10_000, _ -> "LPOP {a}queue", DiskTierTest::value);
        assertThat(client.call("GETRANGE {a}long 2000000 -1")).endsWith("end");
    }

    /** The third member has little memory, and the first one leads. */
    private List<RawClient> startCluster(String third) throws IOException {
        List<ClusterMap.Node> members = LocalNode.members(3);
        List<LocalNode> started = members.stream()
                .map(self -> LocalNode.startMember(
                        directory,
                        members,
                        self,
                        options("--tier-max-bytes 1gb" + (self.equals(members.get(2)) ? third : ""))))
                .toList();
        List<RawClient> all = new ArrayList<>();
        for (LocalNode node : started) {
            all.add(connect(node));
        }
        lead(all, members, 0);
        return all;
    }

    private static void lead(List<RawClient> all, List<ClusterMap.Node> members, int index) {
        await().atMost(TIMEOUT).until(() -> {
            for (RawClient other : all) {
                if (!other.equals(all.get(index)) && leads(other)) {
                    other.call("FAILOVER TO 127.0.0.1 " + members.get(index).port());
                }
            }
            return leads(all.get(index));
        });
    }

    private static boolean leads(RawClient client) throws IOException {
        return client.call("INFO balsa_groups").contains("role=leader");
    }

    @Test
    void a_new_leader_has_the_hot_values_in_memory() throws IOException {
        List<RawClient> all = startCluster(" --node-maxmemory 4mb");
        fill(all.get(0), 0, KEYS / 2);
        await().atMost(TIMEOUT)
                .until(() -> all.get(0).call("BALSA DIGEST 0").equals(all.get(1).call("BALSA DIGEST 0"))
                        && all.get(0).call("BALSA DIGEST 0").equals(all.get(2).call("BALSA DIGEST 0")));
        assertThat(number(all.get(2), "tier_keys")).isGreaterThan(number(all.get(1), "tier_keys"));

        // The keys that were written first are cold everywhere, and only the leader sees the reads.
        await().atMost(TIMEOUT).until(() -> {
            verify(all.get(0), 0, 1_000);
            return number(all.get(1), "tier_reads") >= 900;
        });
        long reads = number(all.get(1), "tier_reads");
        await().atMost(TIMEOUT).until(() -> {
            if (leads(all.get(0))) {
                all.get(0).call("FAILOVER TO 127.0.0.1 " + nodes.get(1).port());
            }
            return leads(all.get(1));
        });
        verify(all.get(1), 0, 1_000);

        assertThat(number(all.get(1), "tier_reads") - reads).isLessThan(200);
        assertThat(number(all.get(2), "tier_reads")).isZero();
    }

    @Test
    void the_leader_refuses_new_keys_that_do_not_fit_on_the_smallest_member() throws IOException {
        List<RawClient> all = startCluster(" --node-maxmemory 1mb");
        RawClient leader = all.get(0);
        expect(leader, 0, 30_000, i -> "SET small" + i + " v", _ -> "");

        await().atMost(TIMEOUT).until(() -> leader.call("SET more 1").matches("-OOM .*node-maxmemory.*"));
        assertThat(leader.call("FLUSHALL")).isEqualTo("+OK");
        await().atMost(TIMEOUT).until(() -> leader.call("SET more 1").equals("+OK"));
    }
}
