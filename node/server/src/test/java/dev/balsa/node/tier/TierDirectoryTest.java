package dev.balsa.node.tier;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.proxy.task.BackgroundFailures;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The removal of the files that a crash has left. */
class TierDirectoryTest {
    @TempDir
    private Path directory;

    private final List<Runnable> background = new ArrayList<>();

    private void crashWith(String... names) throws IOException {
        TierDirectory.claim(directory).close();
        for (String name : names) {
            Files.writeString(directory.resolve(name), "old");
        }
    }

    private void start(long reserveBytes) {
        background.clear();
        TierDirectory.removeOldFiles(directory, reserveBytes, background::add);
    }

    private List<String> contents() throws IOException {
        try (Stream<Path> all = Files.walk(directory)) {
            return all.skip(1)
                    .map(file -> directory.relativize(file).toString())
                    .toList();
        }
    }

    @Test
    void the_tier_opens_before_the_old_files_are_deleted_and_keeps_its_new_ones() throws IOException {
        crashWith("1.sst", "2.sst");
        start(0);

        try (TierDirectory _ = TierDirectory.claim(directory)) {
            assertThat(contents()).contains("obsolete/1.sst", "obsolete/2.sst");
            Files.writeString(directory.resolve("1.sst"), "new");
            background.forEach(Runnable::run);

            assertThat(contents()).containsExactlyInAnyOrder("scratch.lock", "1.sst");
        }
    }

    @Test
    void the_next_start_completes_an_interrupted_deletion() throws IOException {
        crashWith("1.sst", "2.sst");
        start(0);
        crashWith("1.sst");
        start(0);
        start(0);

        background.forEach(Runnable::run);

        assertThat(contents()).containsExactly("scratch.lock");
    }

    @Test
    void a_disk_without_room_for_a_second_copy_is_freed_before_the_start() throws IOException {
        crashWith("1.sst");
        start(0);
        crashWith("2.sst");

        start(Long.MAX_VALUE);

        assertThat(contents()).containsExactly("scratch.lock");
    }

    @Test
    void a_failed_deletion_counts_as_a_background_failure() throws IOException {
        crashWith("1.sst");
        start(0);
        Files.createDirectory(directory.resolve("obsolete/foreign"));

        background.forEach(Runnable::run);

        assertThat(BackgroundFailures.last()).contains("old files of the disk tier", directory.toString());
    }

    @Test
    void a_directory_with_other_files_or_of_another_node_is_left_alone() throws IOException {
        Path notes = Files.writeString(directory.resolve("notes"), "text");
        start(0);
        assertThat(contents()).containsExactly("notes");

        Files.delete(notes);
        try (TierDirectory _ = TierDirectory.claim(directory)) {
            Files.writeString(directory.resolve("1.sst"), "records");
            start(0);
            assertThat(contents()).containsExactlyInAnyOrder("scratch.lock", "1.sst");
        }
    }
}
