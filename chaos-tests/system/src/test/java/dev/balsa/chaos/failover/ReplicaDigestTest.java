package dev.balsa.chaos.failover;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.chaos.client.RespSocket;
import dev.balsa.chaos.cluster.NodeProcess;
import dev.balsa.chaos.cluster.TestCluster;
import dev.balsa.chaos.testkit.Until;
import dev.balsa.chaos.workload.RandomWrites;
import dev.balsa.testkit.Nightly;
import dev.balsa.testkit.Seed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Replicas that replayed the log, restarted or installed a snapshot hold identical bytes, for all data types. */
@Nightly
class ReplicaDigestTest {
    private static final int CONNECTIONS_LOST_MAX = 5;
    /** The pipeline depth. Pipelining produces fewer, larger log entries. */
    private static final int AT_ONCE = 10;

    @TempDir(cleanup = CleanupMode.NEVER)
    Path directory;

    @Test
    void replicas_agree_after_restarts_and_a_snapshot_install() throws Exception {
        long seed = Seed.of(ReplicaDigestTest.class);
        RandomWrites writes = new RandomWrites(new Random(seed));
        try (TestCluster cluster = TestCluster.create(directory, 3, 1, "route-timeout-millis 15000")) {
            cluster.startAll();
            Until.allServe(cluster);
            write(cluster.node(1), writes, 3_000);

            // The others compact their logs past node 3's position, so it has to catch up from a snapshot.
            cluster.node(3).kill();
            Until.serves(cluster.node(1));
            for (int round = 0; round < 2; round++) {
                write(cluster.node(1), writes, 3_000);
                save(cluster.node(1));
                save(cluster.node(2));
            }
            cluster.node(3).start();
            write(cluster.node(2), writes, 2_000);
            // The node serves before it has caught up, by forwarding to the others.
            Until.allAreSame(cluster);
            assertThat(Files.readString(cluster.node(3).log()))
                    .as("node 3 was restored")
                    .contains("loaded the snapshot");

            // Node 2 replays its own snapshot and log.
            cluster.node(2).kill();
            Until.serves(cluster.node(1));
            write(cluster.node(1), writes, 1_000);
            cluster.node(2).start();
            Until.serves(cluster.node(2));

            Until.allAreSame(cluster);
            System.out.println("all three: " + TestCluster.digest(cluster.node(3)));
        }
    }

    private static void write(NodeProcess node, RandomWrites writes, int commands) throws IOException {
        int done = 0;
        for (int attempt = 0; done < commands; attempt++) {
            try (RespSocket socket = node.ports().connect(20_000)) {
                while (done < commands) {
                    List<List<String>> some = Stream.generate(() -> List.of(writes.next()))
                            .limit(AT_ONCE)
                            .toList();
                    done += AT_ONCE;
                    assertThat(socket.calls(some))
                            .allSatisfy(reply -> assertThat(reply)
                                    .doesNotStartWith("-TRYAGAIN")
                                    .doesNotStartWith("-CLUSTERDOWN")
                                    .doesNotStartWith("-ERR internal")
                                    .doesNotStartWith("-ERR unknown command"));
                }
            } catch (IOException broken) {
                // A leader change interrupted a write. Whatever its outcome, all replicas agree on it.
                assertThat(attempt).as("connections lost: %s", broken).isLessThan(CONNECTIONS_LOST_MAX);
            }
        }
    }

    private static void save(NodeProcess node) throws IOException {
        assertThat(node.ports().ask("SAVE")).isEqualTo("+OK");
    }
}
