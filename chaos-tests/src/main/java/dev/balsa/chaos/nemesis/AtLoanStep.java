package dev.balsa.chaos.nemesis;

import dev.balsa.chaos.bug.Tripwire;
import dev.balsa.chaos.cluster.NodeProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;

/** Kills, or holds up, the process that is the first to come to a step of a command over several groups. */
final class AtLoanStep implements Breakage {
    private static final int LOOKS = 30;

    private final boolean kills;
    private int turn = -1;

    AtLoanStep(boolean kills) {
        this.kills = kills;
    }

    @Override
    public String inject(Arena arena, Random random) throws IOException, InterruptedException {
        Tripwire.Step[] steps = Tripwire.Step.values();
        Tripwire.Step step = steps[++turn % steps.length];
        Path laid = Files.createFile(arena.tripwires().resolve(step.name()));
        for (int i = 0; i < LOOKS && Files.exists(laid); i++) {
            arena.rest();
        }
        if (Files.deleteIfExists(laid)) {
            return "nobody came to " + step;
        }
        List<NodeProcess> nodes = arena.alive().stream()
                .filter(node -> Files.exists(arena.tripwires().resolve(Tripwire.HIT + node.pid()))).toList();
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
        try (Stream<Path> hits = Files.list(arena.tripwires())) {
            for (Path hit : hits.toList()) {
                Files.delete(hit);
            }
        }
        new Pause().heal(arena);
        arena.startAll();
    }
}
