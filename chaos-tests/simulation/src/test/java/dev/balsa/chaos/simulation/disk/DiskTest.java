package dev.balsa.chaos.simulation.disk;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.chaos.simulation.runtime.Machine;
import dev.balsa.chaos.simulation.runtime.Scheduler;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A power failure keeps what was synced, and may do anything else to the rest that POSIX allows. */
class DiskTest {
    private static final int SEEDS = 200;

    @TempDir
    private Path directory;

    private interface Change {
        void apply(Path root) throws IOException;
    }

    /** Returns the files that power failures leave, if the file {@code a} was synced before a change. */
    private Set<Map<String, String>> outcomes(String synced, Change unsynced) throws IOException {
        Set<Map<String, String>> outcomes = new HashSet<>();
        for (int seed = 0; seed < SEEDS; seed++) {
            Disk disk = new Disk(new Machine(new Scheduler(seed), 1), directory.resolve("disk" + seed), 1);
            disk.install("a", synced);
            unsynced.apply(disk.root());
            disk.losePower();
            Map<String, String> files = new TreeMap<>();
            for (String name : disk.entries(disk.root()).keySet()) {
                files.put(name, Files.readString(disk.root().resolve(name)));
            }
            outcomes.add(files);
        }
        return outcomes;
    }

    private static String sectors(String letters) {
        return letters.chars()
                .mapToObj(letter -> Character.toString(letter).repeat(512))
                .collect(Collectors.joining());
    }

    @Test
    void each_sector_of_an_overwritten_file_is_old_or_new() throws IOException {
        assertThat(outcomes(sectors("oo"), root -> Files.writeString(root.resolve("a"), sectors("nn"))))
                .extracting(files -> files.get("a"))
                .containsExactlyInAnyOrder(sectors("oo"), sectors("on"), sectors("no"), sectors("nn"));
    }

    @Test
    void a_name_that_is_replaced_never_vanishes_but_may_lack_the_new_content() throws IOException {
        assertThat(outcomes(
                        "old",
                        root -> Files.move(
                                Files.writeString(root.resolve("draft"), "new"),
                                root.resolve("a"),
                                StandardCopyOption.ATOMIC_MOVE)))
                .containsExactlyInAnyOrder(
                        Map.of("a", "old"), Map.of("a", "new"), Map.of("a", ""), Map.of("a", "\0\0\0"));
    }

    @Test
    void a_renamed_file_has_one_of_its_names() throws IOException {
        assertThat(outcomes("old", root -> Files.move(root.resolve("a"), root.resolve("b"))))
                .containsExactlyInAnyOrder(Map.of("a", "old"), Map.of("b", "old"));
    }

    @Test
    void a_deleted_file_may_return() throws IOException {
        assertThat(outcomes("old", root -> Files.delete(root.resolve("a"))))
                .containsExactlyInAnyOrder(Map.of("a", "old"), Map.of());
    }
}
