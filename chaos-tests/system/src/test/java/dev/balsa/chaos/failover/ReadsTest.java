package dev.balsa.chaos.failover;

import static dev.balsa.chaos.testkit.Until.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.balsa.chaos.client.RespSocket;
import dev.balsa.chaos.cluster.NodeProcess;
import dev.balsa.chaos.cluster.TestCluster;
import dev.balsa.chaos.testkit.Until;
import dev.balsa.testkit.Integration;
import dev.balsa.testkit.RawClient;
import dev.balsa.testkit.Seed;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Reads on every node of a real cluster, in each mode of {@code read-consistency}. */
@Integration
class ReadsTest {
    @TempDir(cleanup = CleanupMode.NEVER)
    static Path directory;

    private static TestCluster cluster;
    private static final List<RawClient> CLIENTS = new ArrayList<>();

    private final Random random = new Random(Seed.of(ReadsTest.class));
    private long value;

    @BeforeAll
    static void start() throws IOException {
        cluster = TestCluster.create(directory, 3, 2, "spread-leaders-after-millis 0");
        cluster.startAll();
        Until.allServe(cluster);
        for (NodeProcess node : cluster.nodes()) {
            CLIENTS.add(
                    new RawClient(new Socket(node.ports().host(), node.ports().plain())));
        }
    }

    @AfterAll
    static void stop() throws IOException {
        for (RawClient client : CLIENTS) {
            client.close();
        }
        cluster.close();
    }

    @ParameterizedTest
    @CsvSource({"quorum, witnessed_reads, 1", "leader-lease, leased_reads, 1", "replica-lease, leased_reads, 3"})
    void reads_without_a_round_see_every_write_also_across_a_transfer(String mode, String counter, int nodes)
            throws IOException {
        assertThat(CLIENTS.getFirst().call("CONFIG SET read-consistency " + mode))
                .isEqualTo("+OK");
        readUntilCounted(counter, nodes);

        int leader = Until.oneLeads(cluster).number();
        await().atMost(TIMEOUT)
                .pollInSameThread()
                .pollInterval(Duration.ofMillis(1))
                .until(() -> {
                    writeAndRead();
                    return cluster.leader() == leader % 3 + 1
                            || transfer(leader, leader % 3 + 1).isEmpty();
                });

        readUntilCounted(counter, nodes);
    }

    private static String transfer(int from, int to) throws IOException {
        NodeProcess.Ports target = cluster.node(to).ports();
        return ask(cluster.node(from), "FAILOVER", "TO", target.host(), Integer.toString(target.cluster()));
    }

    /** Continues until the counter of group 0 has grown by some reads on that many nodes. */
    private void readUntilCounted(String counter, int nodes) throws IOException {
        List<Long> before = counts(counter);
        await().atMost(TIMEOUT)
                .pollInSameThread()
                .pollInterval(Duration.ofMillis(1))
                .until(() -> {
                    writeAndRead();
                    List<Long> now = counts(counter);
                    return IntStream.range(0, 3)
                                    .filter(i -> now.get(i) > before.get(i) + 30)
                                    .count()
                            >= nodes;
                });
    }

    /** The keys a and b are in different groups. */
    private void writeAndRead() throws IOException {
        String next = Long.toString(1_000_000 + ++value);
        RawClient writer = CLIENTS.get(random.nextInt(3));
        switch (random.nextInt(3)) {
            case 0 -> writer.call("MSET a " + next + " b " + next);
            case 1 -> writer.call("EVAL redis.call('MSET',KEYS[1],ARGV[1],KEYS[2],ARGV[1]) 2 a b " + next);
            default -> {
                writer.call("SET a " + next);
                writer.call("SET b " + next);
            }
        }
        for (RawClient reader : CLIENTS) {
            for (String command : List.of("GET b", "TTL b", "MGET a b", "GET a")) {
                reader.send(command.split(" ", -1));
            }
            String bulk = "$7 " + next;
            assertThat(reader.replies(4)).containsExactly(bulk, ":-1", "*2 " + bulk + " " + bulk, bulk);
        }
    }

    @Test
    void a_key_is_missing_on_every_node_as_soon_as_it_has_expired() throws IOException {
        assertThat(CLIENTS.getFirst().call("CONFIG SET read-consistency replica-lease"))
                .isEqualTo("+OK");
        readUntilCounted("leased_reads", 3);
        for (RawClient reader : CLIENTS) {
            long expiry = System.currentTimeMillis() + 30;
            reader.call("SET b brief PXAT " + expiry);
            // The leader's log clock may lag by a few milliseconds.
            await().pollInSameThread()
                    .pollInterval(Duration.ofMillis(1))
                    .until(() -> System.currentTimeMillis() > expiry + 5);

            assertThat(reader.call("GET b")).isEqualTo("$-1");
        }
    }

    @Test
    void the_leader_counts_the_reads_of_followers_for_eviction() throws IOException {
        RawClient first = CLIENTS.getFirst();
        assertThat(first.call("CONFIG SET read-consistency replica-lease maxmemory-policy allkeys-lfu"))
                .isEqualTo("+OK");
        readUntilCounted("leased_reads", 3);
        RawClient follower = CLIENTS.get(Until.oneLeads(cluster).number() % 3);
        // This key is in the group of that leader.
        first.call("SET {b}cached 1");
        assertThat(first.call("CONFIG SET lfu-log-factor 0")).isEqualTo("+OK");
        await().atMost(TIMEOUT).pollInSameThread().until(() -> {
            for (int i = 0; i < 50; i++) {
                follower.call("GET {b}cached");
            }
            return first.call("OBJECT FREQ {b}cached").equals(":255");
        });
        assertThat(first.call("CONFIG SET maxmemory-policy noeviction")).isEqualTo("+OK");
    }

    private static List<Long> counts(String counter) throws IOException {
        List<Long> counts = new ArrayList<>();
        for (NodeProcess node : cluster.nodes()) {
            Matcher found = Pattern.compile(counter + "=(\\d+)").matcher(ask(node, "INFO", "balsa_groups"));
            counts.add(found.find() ? Long.parseLong(found.group(1)) : 0);
        }
        return counts;
    }

    private static String ask(NodeProcess node, String... command) throws IOException {
        try (RespSocket socket = node.ports().connectCluster((int) TIMEOUT.toMillis())) {
            return socket.call(command);
        }
    }
}
