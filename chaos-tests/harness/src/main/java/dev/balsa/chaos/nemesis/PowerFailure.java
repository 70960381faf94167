package dev.balsa.chaos.nemesis;

import dev.balsa.chaos.cluster.NodeProcess;
import java.io.IOException;
import java.util.List;
import java.util.Random;

/** Kills nodes and discards all that they had not synced: file content, directory entries and the page cache. */
record PowerFailure(boolean ofAll) implements Breakage {
    @Override
    public String inject(Arena arena, Random random) throws IOException, InterruptedException {
        List<NodeProcess> victims = ofAll ? arena.cluster().nodes() : some(arena, random);
        victims.stream().filter(NodeProcess::isAlive).forEach(NodeProcess::kill);
        for (NodeProcess victim : victims) {
            arena.disk(victim).awaitMoving();
            arena.disk(victim).losePower();
        }
        return Victims.names(victims);
    }

    private static List<NodeProcess> some(Arena arena, Random random) {
        return switch (random.nextInt(3)) {
            case 0 -> List.of(arena.any(random));
            case 1 -> List.of(arena.leader(random));
            default -> arena.shuffled(random).subList(0, arena.majority());
        };
    }

    @Override
    public void heal(Arena arena) throws IOException {
        arena.startAll();
    }
}
