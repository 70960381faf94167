package dev.balsa.chaos.nemesis;

import dev.balsa.chaos.cluster.NodeProcess;
import java.io.IOException;
import java.util.List;
import java.util.Random;

/** Fills the disks of some tiers, and frees the space on healing. The disks of the logs are unaffected. */
final class FullTier implements Breakage {
    @Override
    public String inject(Arena arena, Random random) throws IOException {
        List<NodeProcess> victims = arena.leaderAnyOrAll(random);
        for (NodeProcess victim : victims) {
            arena.tierDisk(victim).fill();
        }
        return Victims.names(victims);
    }

    @Override
    public void heal(Arena arena) throws IOException {
        for (NodeProcess node : arena.cluster().nodes()) {
            arena.tierDisk(node).free();
        }
    }
}
