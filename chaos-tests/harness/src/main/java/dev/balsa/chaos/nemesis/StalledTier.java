package dev.balsa.chaos.nemesis;

import dev.balsa.chaos.cluster.NodeProcess;
import java.io.IOException;
import java.util.List;
import java.util.Random;

/** Stalls the writes to the disks of some tiers for 1 to 8 seconds. A node reports a stall after three. */
final class StalledTier implements Breakage {
    @Override
    public String inject(Arena arena, Random random) throws IOException {
        List<NodeProcess> victims = arena.leaderAnyOrAll(random);
        int millis = random.nextInt(1_000, 8_000);
        for (NodeProcess victim : victims) {
            arena.tierDisk(victim).stall(millis, 1);
        }
        return Victims.names(victims) + ", " + millis + " ms";
    }

    @Override
    public void heal(Arena arena) throws InterruptedException {
        for (NodeProcess node : arena.cluster().nodes()) {
            arena.tierDisk(node).awaitMoving();
        }
    }
}
