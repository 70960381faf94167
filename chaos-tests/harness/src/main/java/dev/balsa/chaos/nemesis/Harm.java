package dev.balsa.chaos.nemesis;

import dev.balsa.chaos.cluster.NodeProcess;
import java.io.IOException;
import java.util.List;

/** The ways in which a fault can hit the node that it has chosen. */
enum Harm {
    KILL,
    PAUSE,
    CUT;

    void to(NodeProcess node, Arena arena) throws IOException, InterruptedException {
        switch (this) {
            case KILL -> node.kill();
            case PAUSE -> node.pause();
            case CUT ->
                Partition.apart(
                        arena,
                        List.of(node),
                        arena.cluster().nodes().stream()
                                .filter(other -> !other.equals(node))
                                .toList());
        }
    }

    void heal(Arena arena) throws IOException, InterruptedException {
        switch (this) {
            case KILL -> arena.startAll();
            case PAUSE -> new Pause().heal(arena);
            case CUT -> arena.wires().healAll();
        }
    }
}
