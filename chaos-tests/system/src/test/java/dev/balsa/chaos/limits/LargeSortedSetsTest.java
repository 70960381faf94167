package dev.balsa.chaos.limits;

import static dev.balsa.chaos.testkit.Until.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.balsa.chaos.client.RespSocket;
import dev.balsa.chaos.cluster.NodeProcess;
import dev.balsa.chaos.cluster.TestCluster;
import dev.balsa.chaos.testkit.FirstLine;
import dev.balsa.chaos.testkit.Until;
import dev.balsa.testkit.Integration;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Combines sorted sets whose members take twice the heap. */
@Integration
class LargeSortedSetsTest {
    /** Adds 1,000 members of 10 KB. */
    private static final String FILL = "local rest = string.rep('x', 10000)"
            + " for i = ARGV[1] + 1, ARGV[1] + 1000 do redis.call('ZADD', KEYS[1], i, i .. rest) end";

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    @Test
    void the_node_computes_the_results_frees_them_and_restarts() throws Exception {
        try (TestCluster cluster = TestCluster.create(directory, 1, 1)) {
            cluster.jvmOptions(List.of("-Xmx96m", "-Xmn12m"));
            cluster.startAll();
            Until.allServe(cluster);
            NodeProcess node = cluster.node(1);
            try (RespSocket client = node.ports().connect((int) TIMEOUT.toMillis())) {
                for (int first = 0; first < 20_000; first += 1_000) {
                    assertThat(client.call("EVAL", FILL, "1", "a", Integer.toString(first)))
                            .doesNotStartWith("-");
                }
                long used = usedBytes(client);
                for (String command : List.of(
                        "ZUNIONSTORE a 2 a a",
                        "ZINTERSTORE a 2 a a",
                        "ZDIFFSTORE a 2 a none",
                        "ZRANGESTORE a a 0 -1 REV",
                        "ZINTERCARD 2 a a")) {
                    assertThat(client.call(command.split(" ", -1))).as(command).isEqualTo(":20000");
                }
                try (Socket reader =
                        new Socket(node.ports().host(), node.ports().plain())) {
                    reader.setSoTimeout((int) TIMEOUT.toMillis());
                    for (String command : List.of("ZUNION 2 a a", "ZINTER 2 a a", "ZDIFF 2 a none")) {
                        assertThat(FirstLine.call(reader, List.of(command.split(" ", -1))))
                                .isEqualTo("*20000");
                    }
                }
                await().atMost(TIMEOUT).until(() -> usedBytes(client), bytes -> bytes < used * 11 / 10);
            }

            node.kill();
            node.start();
            Until.serves(node);

            // The union and the intersection have each doubled the scores.
            assertThat(node.ports().ask("ZCOUNT", "a", "(40000", "80000")).isEqualTo(":10000");
        }
    }

    private static long usedBytes(RespSocket client) throws IOException {
        return Long.parseLong(client.call("INFO", "memory").replaceAll("(?s).*used_memory:(\\d+).*", "$1"));
    }
}
