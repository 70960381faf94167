package dev.balsa.node.system.persistence;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.node.client.RespClient;
import dev.balsa.node.testkit.LocalNode;
import dev.balsa.testkit.Integration;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Integration
class EndedNodesTest {
    private static final int NODES = 12;
    /** A leaked node would retain more than two megabytes. */
    private static final long BYTES_MAX = 15L << 20;

    @TempDir
    private Path directory;

    @Test
    void a_node_that_has_ended_takes_no_memory() throws Exception {
        startAndStop(0);
        long before = used();
        for (int i = 1; i <= NODES; i++) {
            startAndStop(i);
        }
        assertThat(used() - before).isLessThan(BYTES_MAX);
    }

    private void startAndStop(int number) throws Exception {
        LocalNode node = LocalNode.start(Files.createDirectory(directory.resolve("" + number)));
        try (RespClient client = node.connect()) {
            node.stop(client);
        }
    }

    private static long used() {
        System.gc();
        return Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
    }
}
