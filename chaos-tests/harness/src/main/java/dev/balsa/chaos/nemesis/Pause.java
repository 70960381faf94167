package dev.balsa.chaos.nemesis;

import dev.balsa.chaos.cluster.NodeProcess;
import java.io.IOException;
import java.util.List;
import java.util.Random;

/** Sends SIGSTOP, and SIGCONT on healing. The paused node resumes with its old view of the cluster. */
final class Pause implements Breakage {
    @Override
    public String inject(Arena arena, Random random) throws IOException, InterruptedException {
        List<NodeProcess> victims = switch (random.nextInt(4)) {
            case 0 -> List.of(arena.any(random));
            case 1 -> arena.shuffled(random).subList(0, arena.majority());
            default -> List.of(arena.leader(random));
        };
        for (NodeProcess victim : victims) {
            if (victim.isAlive()) {
                victim.pause();
            }
        }
        return Victims.names(victims);
    }

    @Override
    public void heal(Arena arena) throws IOException, InterruptedException {
        for (NodeProcess node : arena.alive()) {
            node.resume();
        }
    }
}
