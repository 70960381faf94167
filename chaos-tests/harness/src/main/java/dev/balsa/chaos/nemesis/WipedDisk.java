package dev.balsa.chaos.nemesis;

import dev.balsa.chaos.cluster.NodeProcess;
import java.io.IOException;
import java.util.List;
import java.util.Random;

/** Kills a node and moves its data away. It restarts empty, is removed from its groups, and is added again. */
final class WipedDisk implements Breakage {
    @Override
    public boolean destroys() {
        return true;
    }

    @Override
    public String inject(Arena arena, Random random) throws IOException {
        NodeProcess victim = random.nextInt(3) == 0 ? arena.leader(random) : arena.any(random);
        if (victim.isAlive()) {
            victim.kill();
        }
        LostData.move(victim, LostData.groups(victim));
        return Victims.names(List.of(victim));
    }

    @Override
    public void heal(Arena arena) throws IOException {
        arena.startAll();
    }
}
