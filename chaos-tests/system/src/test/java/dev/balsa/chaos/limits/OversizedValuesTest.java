package dev.balsa.chaos.limits;

import static dev.balsa.chaos.testkit.FirstLine.call;
import static dev.balsa.chaos.testkit.Until.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.balsa.chaos.client.RespSocket;
import dev.balsa.chaos.cluster.NodeProcess;
import dev.balsa.chaos.cluster.TestCluster;
import dev.balsa.chaos.testkit.Until;
import dev.balsa.node.command.ScaledData;
import dev.balsa.testkit.Nightly;
import java.net.Socket;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs each command on data of three times the size of the heap, or of the limit of its type. The node must answer,
 * survive, and have the same data after a crash.
 */
@Nightly
class OversizedValuesTest {
    private static final int BYTES = 216_000_000;
    /** Shorter elements are slower, and reveal smaller amounts of heap for each element. */
    private static final int WIDTH = Integer.getInteger("balsa.width", 1_080);

    private static final int COUNT = BYTES / WIDTH;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    @ParameterizedTest
    @MethodSource("dev.balsa.node.command.ScaledData#all")
    void every_command_gives_its_result_or_an_error(ScaledData data) throws Exception {
        try (TestCluster cluster = TestCluster.create(
                directory,
                1,
                1,
                "enable-debug-command yes",
                "rdbcompression no",
                "feed-max-bytes 1mb",
                "route-timeout-millis 60000")) {
            cluster.jvmOptions(List.of("-Xmx72m", "-Xmn12m", "-XX:TieredStopAtLevel=4"));
            cluster.startAll();
            Until.allServe(cluster);
            NodeProcess node = cluster.node(1);
            try (Socket client = new Socket(node.ports().host(), node.ports().plain())) {
                client.setSoTimeout((int) TIMEOUT.toMillis());
                runAll(client, data);
            }
            Until.serves(node); // Its probe writes a key.
            String digest = digest(node);

            node.kill();
            node.start();
            Until.serves(node);

            assertThat(digest(node)).isEqualTo(digest);
        }
    }

    private static void runAll(Socket client, ScaledData data) {
        data.filling(COUNT, WIDTH)
                .forEach(words -> assertThat(call(client, words)).doesNotStartWith("-"));
        long fullBytes = bytes(client);
        call(client, List.of("COPY", ScaledData.KEY, "original"));
        for (ScaledData.Request request : data.requests()) {
            if (bytes(client) < fullBytes * 3 / 4) {
                assertThat(call(client, List.of("COPY", "original", ScaledData.KEY, "REPLACE")))
                        .isEqualTo(":1");
            }
            String reply = call(client, request.words(COUNT, WIDTH));
            assertThat(reply).as(request.line()).doesNotStartWith(request.mayBeRefused() ? "-ERR internal" : "-");
            call(client, List.of("DEL", "d"));
        }
    }

    private static long bytes(Socket client) {
        return Math.max(
                0,
                Long.parseLong(
                        call(client, List.of("MEMORY", "USAGE", ScaledData.KEY)).substring(1)));
    }

    private static String digest(NodeProcess node) {
        return await().atMost(TIMEOUT)
                .until(
                        () -> {
                            try (RespSocket client = node.ports().connect((int) TIMEOUT.toMillis())) {
                                return client.call("DEBUG", "DIGEST");
                            }
                        },
                        reply -> !reply.startsWith("-"));
    }
}
