package dev.balsa.chaos.nemesis;

import dev.balsa.chaos.bug.Tripwire;
import dev.balsa.chaos.cluster.NodeProcess;
import java.io.IOException;
import java.util.List;
import java.util.Random;

/** Kills or pauses the first process that reaches a given step of a cross-group transaction. */
final class AtCommitStep implements Breakage {
    private static final int LOOKS = 30;

    private final boolean kills;
    private int turn = -1;

    AtCommitStep(boolean kills) {
        this.kills = kills;
    }

    @Override
    public String inject(Arena arena, Random random) throws IOException, InterruptedException {
        Tripwire.Step step = Tripwire.Step.OF_TRANSACTIONS.get(++turn % Tripwire.Step.OF_TRANSACTIONS.size());
        Wires wires = new Wires(arena);
        wires.lay(step);
        List<NodeProcess> nodes = wires.await(step, LOOKS);
        if (nodes == null) {
            throw new FaultMissedException("no process reached " + step);
        }
        if (nodes.isEmpty()) {
            return (kills ? new KilledProxy().inject(arena, random) : "proxy") + ", " + step;
        }
        for (NodeProcess node : nodes) {
            if (kills) {
                node.kill();
            } else {
                node.pause();
            }
        }
        return Victims.names(nodes) + ", " + step;
    }

    @Override
    public void heal(Arena arena) throws IOException, InterruptedException {
        new Wires(arena).release();
        new Pause().heal(arena);
        arena.startAll();
    }
}
