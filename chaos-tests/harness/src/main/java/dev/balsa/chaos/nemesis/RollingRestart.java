package dev.balsa.chaos.nemesis;

import dev.balsa.chaos.cluster.NodeProcess;
import java.io.IOException;
import java.util.Random;

/** Stops (SIGTERM) and restarts one node at a time. */
final class RollingRestart implements Breakage {
    @Override
    public String inject(Arena arena, Random random) throws IOException, InterruptedException {
        for (NodeProcess node : arena.shuffled(random)) {
            if (node.isAlive()) {
                node.stop();
            }
            node.start();
            arena.awaitAllServe();
        }
        return "all nodes";
    }

    @Override
    public void heal(Arena arena) throws IOException {
        arena.startAll();
    }
}
