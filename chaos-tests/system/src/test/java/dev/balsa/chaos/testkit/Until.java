package dev.balsa.chaos.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.balsa.chaos.cluster.NodeProcess;
import dev.balsa.chaos.cluster.TestCluster;
import dev.balsa.chaos.workload.AcknowledgedWrites;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Static helpers that wait up to two minutes for a condition on a cluster. */
public final class Until {
    public static final Duration TIMEOUT = Duration.ofMinutes(2);

    private Until() {}

    public static void allServe(TestCluster cluster) {
        await().atMost(TIMEOUT).untilAsserted(() -> cluster.nodes().forEach(Until::assertServes));
    }

    public static void serves(NodeProcess node) {
        await().atMost(TIMEOUT).untilAsserted(() -> assertServes(node));
    }

    private static void assertServes(NodeProcess node) {
        assertThat(TestCluster.serves(node))
                .withFailMessage(() ->
                        "node " + node.number() + (node.isAlive() ? " does not serve:\n" : " is down:\n") + node.tail())
                .isTrue();
    }

    /** Waits until the group of slot 0 has a leader, and returns that node. */
    public static NodeProcess oneLeads(TestCluster cluster) {
        return cluster.node(await().atMost(TIMEOUT).until(cluster::leader, number -> number > 0));
    }

    /** Waits until {@code count} more writes have been acknowledged. */
    public static void acknowledged(AcknowledgedWrites writes, long count) {
        long from = writes.acknowledged();
        await().atMost(TIMEOUT).until(() -> writes.acknowledged() >= from + count);
    }

    /** Waits until all replicas have applied the same entries and hold the same data. */
    public static void allAreSame(TestCluster cluster) {
        await().atMost(TIMEOUT).ignoreExceptions().untilAsserted(() -> {
            List<String> digests = new ArrayList<>();
            for (NodeProcess node : cluster.nodes()) {
                digests.add(TestCluster.digest(node));
            }
            assertThat(digests).as(cluster.logs()).containsOnly(digests.getFirst());
        });
    }

    /** Waits until the newest state of a backup destination has this many keys. */
    public static void archived(String destination, int keys, String... options) {
        String[] command = Stream.concat(Stream.of("backup", "verify", destination), Stream.of(options))
                .toArray(String[]::new);
        await().atMost(TIMEOUT)
                .untilAsserted(() ->
                        assertThat(Cli.balsa(command)).contains("verified: " + keys + (keys == 1 ? " key" : " keys")));
    }
}
