package dev.balsa.node.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import dev.balsa.node.client.RespClient;
import dev.balsa.node.testkit.LocalNode;
import dev.balsa.proto.search.Letters;
import dev.balsa.testkit.Integration;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** A node restores its HNSW graphs from a file. */
@Integration
class SavedGraphsTest {
    private static final int VECTORS = 4_100;
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private final Logger logger = (Logger) LoggerFactory.getLogger("dev.balsa.node.replica.GraphCache");
    private final AtomicLong restored = new AtomicLong();
    private final AppenderBase<ILoggingEvent> log = new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
            restored.set((Long) event.getArgumentArray()[1]);
        }
    };

    @TempDir
    Path directory;

    @BeforeEach
    void listen() {
        log.start();
        logger.addAppender(log);
    }

    @AfterEach
    void stopListening() {
        logger.detachAppender(log);
    }

    @Test
    void a_restarted_node_restores_its_graph_and_builds_what_a_truncated_file_lacks() throws Exception {
        Path file = directory.resolve("g0/graphs");
        LocalNode node = LocalNode.start(directory);
        fill(node);
        await().atMost(TIMEOUT).until(() -> Files.exists(file));
        try (RespClient client = node.connect()) {
            node.stop(client, "NOSAVE");
        }

        restart();
        assertThat(restored.get()).isGreaterThan(VECTORS * 9 / 10);

        byte[] bytes = Files.readAllBytes(file);
        Files.write(file, Arrays.copyOf(bytes, bytes.length / 2));
        restart();
        assertThat(restored.get()).isBetween(1L, VECTORS * 6L / 10);
    }

    private static void fill(LocalNode node) throws IOException {
        Random random = new Random(1);
        try (RespConnection client = new RespConnection(node.port())) {
            client.call(Transcript.split(
                    "FT.CREATE i SCHEMA v VECTOR HNSW 8 TYPE INT8 DISTANCE_METRIC L2 EF_CONSTRUCTION 40 DIM 8"));
            for (int i = 0; i < VECTORS; i++) {
                byte[] vector = new byte[8];
                random.nextBytes(vector);
                client.call("HSET", "d:" + i, "v", Letters.of(vector));
                if (i == VECTORS / 2) {
                    // The other vectors are only in the log.
                    client.call("BGREWRITEAOF");
                }
            }
        }
    }

    private void restart() throws Exception {
        restored.set(0);
        LocalNode node = LocalNode.start(directory);
        try (RespConnection client = new RespConnection(node.port())) {
            await().atMost(TIMEOUT)
                    .untilAsserted(() -> assertThat(client.call("FT.INFO", "i").shown())
                            .containsPattern("num_docs\\s+\\d+\\) \\(integer\\) " + VECTORS)
                            .containsPattern("unlinked_vectors\\s+\\d+\\) \\(integer\\) 0"));
        } finally {
            node.stop();
        }
    }
}
