package dev.balsa.chaos.failover;

import static dev.balsa.chaos.testkit.Until.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.balsa.chaos.client.RespSocket;
import dev.balsa.chaos.cluster.NodeProcess;
import dev.balsa.chaos.cluster.TestCluster;
import dev.balsa.chaos.testkit.Until;
import dev.balsa.testkit.Chaos;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** When leaders are paused, killed or transferred, only connections with a write of unknown outcome may be closed. */
@Chaos
class LeaderChangeTest {
    private static final int READERS = 6;
    private static final int TIMEOUT_MILLIS = 30_000;

    @TempDir(cleanup = CleanupMode.NEVER)
    Path directory;

    private final Queue<String> wrong = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean running = new AtomicBoolean(true);
    private final AtomicLong reads = new AtomicLong();

    @Test
    void readers_and_idle_clients_of_other_nodes_keep_their_connections() throws Exception {
        // Only the test moves leaders, and the route timeout covers the longest election on a busy machine.
        try (TestCluster cluster =
                TestCluster.create(directory, 3, 1, "spread-leaders-after-millis 0", "route-timeout-millis 20000")) {
            cluster.startAll();
            Until.allServe(cluster);
            NodeProcess leader = Until.oneLeads(cluster);
            NodeProcess here = cluster.node(leader.number() % 3 + 1);
            List<RespSocket> idle = new ArrayList<>();
            List<Thread> readers = new ArrayList<>();
            for (int i = 0; i < READERS; i++) {
                idle.add(here.ports().connect(TIMEOUT_MILLIS));
                readers.add(Thread.ofPlatform().start(() -> read(here)));
            }
            try {
                awaitReads(200);
                leader.pause();
                Until.serves(here);
                awaitReads(200);
                leader.resume();
                awaitReads(200);
                // Kill the current leader. If the clients are connected to it, transfer its leadership first.
                int victim = await().atMost(TIMEOUT)
                        .until(
                                () -> {
                                    int leads = leader(cluster, here.number());
                                    if (leads == here.number()) {
                                        here.ports().ask("FAILOVER");
                                        return 0;
                                    }
                                    return TestCluster.serves(here) ? leads : 0;
                                },
                                number -> number > 0);
                cluster.node(victim).kill();
                Until.serves(here);
                awaitReads(200);
                for (RespSocket socket : idle) {
                    assertThat(socket.call("SET", "idle", "1")).isEqualTo("+OK");
                }
            } finally {
                running.set(false);
                for (Thread reader : readers) {
                    reader.join();
                }
                for (RespSocket socket : idle) {
                    socket.close();
                }
            }
            assertThat(wrong).as(cluster.logs()).isEmpty();
        }
    }

    private void read(NodeProcess node) {
        try (RespSocket socket = node.ports().connect(TIMEOUT_MILLIS)) {
            while (running.get()) {
                String reply = socket.call("GET", "probe");
                if (reply.equals("$1")) {
                    reads.incrementAndGet();
                } else {
                    wrong.add("GET was answered with " + reply);
                }
            }
        } catch (IOException e) {
            wrong.add("a reader lost its connection: " + e);
        }
    }

    private void awaitReads(long count) {
        long from = reads.get();
        await().atMost(TIMEOUT).until(() -> reads.get() >= from + count || !wrong.isEmpty());
    }

    private static int leader(TestCluster cluster, int asked) {
        return await().atMost(TIMEOUT).until(() -> cluster.leader(cluster.node(asked)), number -> number > 0);
    }
}
