package dev.balsa.chaos.nemesis;

import dev.balsa.chaos.cluster.NodeProcess;
import java.io.IOException;
import java.util.List;
import java.util.Random;

/** Fills the disk of the leader, of a random node or of a majority, and frees the space on healing. */
final class FullDisk implements Breakage {
    @Override
    public String inject(Arena arena, Random random) throws IOException {
        List<NodeProcess> victims = switch (random.nextInt(4)) {
            case 0 -> arena.shuffled(random).subList(0, arena.majority());
            case 1 -> List.of(arena.leader(random));
            default -> List.of(arena.any(random));
        };
        for (NodeProcess victim : victims) {
            arena.disk(victim).fill();
        }
        return Victims.names(victims);
    }

    @Override
    public void heal(Arena arena) throws IOException {
        for (NodeProcess node : arena.cluster().nodes()) {
            arena.disk(node).free();
        }
        arena.startAll();
    }
}
