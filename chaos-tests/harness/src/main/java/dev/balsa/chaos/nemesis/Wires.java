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
     * Waits until a process reaches the tripwire.
     *
     * @param looks the maximum number of polls, 100 ms apart
     * @return the paused nodes, an empty list if a proxy is paused, or null on timeout, in which case the tripwire is
     *     removed
     */
    @Nullable
    List<NodeProcess> await(Tripwire.Step step, int looks) throws IOException, InterruptedException {
        Path laid = arena.tripwires().resolve(step.name());
        for (int i = 0; i < looks && Files.exists(laid); i++) {
            arena.rest();
        }
        return Files.deleteIfExists(laid)
                ? null
                : arena.alive().stream()
                        .filter(node -> Files.exists(arena.tripwires().resolve(Tripwire.HIT + node.pid())))
                        .toList();
    }

    /** Resumes all processes that are paused at a tripwire. */
    void release() throws IOException {
        try (Stream<Path> hits = Files.list(arena.tripwires())) {
            for (Path hit : hits.toList()) {
                Files.delete(hit);
            }
        }
    }
}
