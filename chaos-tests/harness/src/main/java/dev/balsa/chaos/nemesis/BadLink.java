package dev.balsa.chaos.nemesis;

import dev.balsa.chaos.cluster.NodeProcess;
import java.io.IOException;
import java.util.Random;

/** Drops packets to one node, or limits its outgoing bandwidth. */
record BadLink(boolean loss) implements Breakage {
    @Override
    public String inject(Arena arena, Random random) throws IOException {
        NodeProcess node = random.nextBoolean() ? arena.leader(random) : arena.any(random);
        if (loss) {
            int percent = 5 + random.nextInt(36);
            arena.wires().lose(node.number(), percent / 100.0);
            return "node " + node.number() + ", " + percent + " %";
        }
        int kilobits = 64 << random.nextInt(3);
        arena.wires().slow(node.number(), kilobits);
        return "node " + node.number() + ", " + kilobits + " kbit/s";
    }

    @Override
    public void heal(Arena arena) throws IOException {
        arena.wires().healAll();
    }
}
