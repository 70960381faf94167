package dev.balsa.chaos.nemesis;

import dev.balsa.chaos.cluster.NodeProcess;
import java.io.IOException;
import java.util.List;
import java.util.Random;

/** Sends SIGKILL to the leader, a random node, a majority or all nodes. */
record Kill(Whom whom) implements Breakage {
    enum Whom {
        ONE,
        LEADER,
        MAJORITY,
        ALL
    }

    @Override
    public String inject(Arena arena, Random random) {
        List<NodeProcess> victims = switch (whom) {
            case ONE -> List.of(arena.any(random));
            case LEADER -> List.of(arena.leader(random));
            case MAJORITY -> arena.shuffled(random).subList(0, arena.majority());
            case ALL -> arena.cluster().nodes();
        };
        victims.stream().filter(NodeProcess::isAlive).forEach(NodeProcess::kill);
        return Victims.names(victims);
    }

    @Override
    public void heal(Arena arena) throws IOException {
        arena.startAll();
    }
}
