package dev.balsa.node.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.balsa.testkit.Integration;
import dev.balsa.testkit.ThreadStat;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

@Integration
final class CompilerPriorityTest {
    private static final Path THREADS = Path.of("/proc/self/task");

    @Test
    void the_optimising_compiler_comes_after_requests_and_the_quick_one_does_not() throws IOException {
        assumeTrue(Files.isDirectory(THREADS));
        CompilerPriority.lower();
        assertThat(nice("(C2 CompilerThre")).isNotEmpty().allMatch(nice -> nice >= 10);
        assertThat(nice("(C1 CompilerThre")).isNotEmpty().allMatch(nice -> nice < 10);
    }

    private static List<Integer> nice(String thread) throws IOException {
        try (Stream<Path> threads = Files.list(THREADS)) {
            return threads.map(CompilerPriorityTest::stat)
                    .filter(stat -> stat.contains(thread))
                    .map(ThreadStat::nice)
                    .toList();
        }
    }

    private static String stat(Path thread) {
        try {
            return Files.readString(thread.resolve("stat"));
        } catch (IOException ended) {
            return "";
        }
    }
}
