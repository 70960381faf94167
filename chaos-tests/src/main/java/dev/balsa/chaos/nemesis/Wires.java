package dev.balsa.chaos.nemesis;

import dev.balsa.chaos.bug.Tripwire;
import dev.balsa.chaos.cluster.NodeProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The harness's side of {@link Tripwire}. */
record Wires(Arena arena) {
    void lay(Tripwire.Step step) throws IOException {
        Files.createFile(arena.tripwires().resolve(step.name()));
    }

    /**
     * The nodes that stand still; none: a proxy does.
     *
     * @param looks of a tenth of a second each
     * @return null: nobody has come by, and the wire is taken away
     */
    @Nullable List<NodeProcess> await(Tripwire.Step step, int looks) throws IOException, InterruptedException {
        Path laid = arena.tripwires().resolve(step.name());
        for (int i = 0; i < looks && Files.exists(laid); i++) {
            arena.rest();
        }
        return Files.deleteIfExists(laid) ? null : arena.alive().stream()
                .filter(node -> Files.exists(arena.tripwires().resolve(Tripwire.HIT + node.pid()))).toList();
    }

    /** Whoever stands still goes on. */
    void release() throws IOException {
        try (Stream<Path> hits = Files.list(arena.tripwires())) {
            for (Path hit : hits.toList()) {
                Files.delete(hit);
            }
        }
    }
}
