package dev.balsa.chaos.scaling;

import static dev.balsa.chaos.testkit.Until.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.balsa.chaos.cluster.NodeProcess;
import dev.balsa.chaos.cluster.TestCluster;
import dev.balsa.chaos.testkit.Cli;
import dev.balsa.chaos.testkit.Until;
import dev.balsa.node.cli.Balsa;
import dev.balsa.testkit.Nightly;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.exceptions.JedisException;

/** {@code balsa feed} prints every change once, in order for each key, while the groups go from one to three to two. */
@Nightly
class FeedReshardingTest {
    private static final String FEED = "feed-max-bytes 64mb";

    private final StringWriter lines = new StringWriter();
    private final StringWriter warnings = new StringWriter();

    @TempDir(cleanup = CleanupMode.NEVER)
    Path directory;

    /** One run of {@code balsa feed}. */
    private final class Consumer implements AutoCloseable {
        private final CompletableFuture<Integer> status = new CompletableFuture<>();
        private final Thread thread;

        Consumer(NodeProcess node) {
            Path state = directory.resolve("feed.state");
            thread = Thread.ofPlatform()
                    .start(() -> status.complete(Balsa.commandLine()
                            .setOut(new PrintWriter(lines))
                            .setErr(new PrintWriter(warnings, true))
                            .execute(
                                    "feed",
                                    "--state",
                                    state.toString(),
                                    "--addr",
                                    node.ports().host() + ":" + node.ports().plain())));
            await().atMost(TIMEOUT).until(() -> Files.exists(state) || status.isDone());
        }

        @Override
        public void close() {
            thread.interrupt();
            assertThat(status.orTimeout(1, TimeUnit.MINUTES).join())
                    .as(warnings.toString())
                    .isZero();
        }
    }

    @Test
    void on_one_node_with_an_aborted_attempt_and_a_consumer_that_misses_a_removal() throws Exception {
        try (TestCluster cluster = TestCluster.create(directory, 1, 1, FEED)) {
            cluster.startAll();
            Until.allServe(cluster);
            NodeProcess node = cluster.node(1);
            new Consumer(node).close();
            try (FeedWorkload writes = new FeedWorkload(cluster)) {
                try (var _ = new Consumer(node)) {
                    abortFirstAttempt(node, writes);
                    groups(node, 3, 60);
                }
                writes.awaitRounds(60);
                groups(node, 2, 60);
                verify(node, writes);
            }
            assertThat(node.ports().ask("XREAD", "STREAMS", "balsa:feed:{0}", "$"))
                    .contains("slots have moved");
            assertThat(node.ports().ask("XREAD", "STREAMS", "balsa:feed:group:2", "$"))
                    .contains("ENDED");
            assertThat(warnings.toString()).isEmpty();
        }
    }

    @Test
    void on_three_nodes_whose_leader_is_killed_under_the_consumer() throws Exception {
        try (TestCluster cluster = TestCluster.create(directory, 3, 1, FEED, "election-timeout-millis 2000")) {
            cluster.startAll();
            Until.allServe(cluster);
            new Consumer(cluster.node(1)).close();
            try (FeedWorkload writes = new FeedWorkload(cluster)) {
                for (int count : new int[] {3, 2}) {
                    NodeProcess leader = Until.oneLeads(cluster);
                    try (var _ = new Consumer(leader)) {
                        writes.fillLargeValues();
                        beginSlowly(leader, count);
                        leader.kill();
                        writes.awaitRounds(100);
                        leader.start();
                        Until.allServe(cluster);
                        setRate(leader, "100mb");
                        groups(leader, count, 120);
                    }
                }
                writes.flush();
                verify(cluster.node(1), writes);
            }
            assertThat(warnings.toString()).contains("continuing with");
        }
    }

    /** A flush makes the target refuse the attempt that is in progress. */
    private static void abortFirstAttempt(NodeProcess node, FeedWorkload writes) {
        writes.fillLargeValues();
        beginSlowly(node, 3);
        writes.flush();
        writes.fillLargeValues();
        setRate(node, "100mb");
    }

    /** Requests a number of groups, and returns while slots are being copied. */
    private static void beginSlowly(NodeProcess node, int count) {
        setRate(node, "300kb");
        groups(node, count, 0);
        await().atMost(TIMEOUT)
                .until(() -> Cli.balsa(
                                "status", "--json", "--addr", node.ports().clusterAddress())
                        .contains("on their way"));
    }

    private static void setRate(NodeProcess node, String bytesPerSecond) {
        await().atMost(TIMEOUT)
                .ignoreExceptions()
                .pollDelay(Duration.ZERO)
                .until(() -> node.ports()
                        .ask("CONFIG", "SET", "move-bytes-per-second-max", bytesPerSecond)
                        .contains("OK"));
    }

    private static void groups(NodeProcess node, int count, int timeout) {
        Cli.cluster(node, "groups", Integer.toString(count), "--wait", Integer.toString(timeout));
    }

    private void verify(NodeProcess node, FeedWorkload writes) {
        writes.awaitRounds(60);
        writes.stop();
        try (var _ = new Consumer(node)) {
            await().atMost(TIMEOUT)
                    .ignoreExceptionsInstanceOf(JedisException.class)
                    .untilAsserted(() -> writes.verify(completeLines()));
        }
        writes.verify(completeLines());
    }

    private String completeLines() {
        String text = lines.toString();
        return text.substring(0, text.lastIndexOf('\n') + 1);
    }
}
