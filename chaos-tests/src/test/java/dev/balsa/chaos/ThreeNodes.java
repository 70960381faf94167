package dev.balsa.chaos;

import dev.balsa.chaos.cluster.TestCluster;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Base class for tests that start with three serving nodes and one group. */
abstract class ThreeNodes {
    @TempDir(cleanup = CleanupMode.NEVER)
    Path directory;

    TestCluster cluster;

    @BeforeEach
    final void three_nodes_serve() throws IOException {
        cluster = TestCluster.create(directory, 3, 1);
        cluster.startAll();
        Until.allServe(cluster);
    }

    @AfterEach
    final void end_nodes() throws IOException {
        cluster.close();
    }
}
