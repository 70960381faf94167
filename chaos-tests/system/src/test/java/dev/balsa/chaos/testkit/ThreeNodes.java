package dev.balsa.chaos.testkit;

import dev.balsa.chaos.cluster.TestCluster;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Base class for tests that start with three serving nodes and one group. */
public abstract class ThreeNodes {
    @TempDir(cleanup = CleanupMode.NEVER)
    public Path directory;

    public TestCluster cluster;

    @BeforeEach
    public final void three_nodes_serve() throws IOException {
        cluster = TestCluster.create(directory, 3, 1);
        cluster.startAll();
        Until.allServe(cluster);
    }

    @AfterEach
    public final void end_nodes() throws IOException {
        cluster.close();
    }
}
