package dev.balsa.node.backup.origin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The bounds of the buffer, and reads by log index. */
class ChangeBufferTest {
    private static final int MIB = 1 << 20;

    @TempDir
    private Path directory;

    /** Entry i has the log time 10 i, and 100,000 bytes. */
    private static ChangeBuffer filled(BufferSpace space, long limit) {
        space.limit(limit);
        ChangeBuffer buffer = new ChangeBuffer(space);
        buffer.start(0, 0);
        for (long index = 1; index <= 100; index++) {
            buffer.append(new GroupChange(
                    index, 10 * index, 0, Map.of(), ByteBuffer.allocate(100_000).putLong(0, index)));
        }
        return buffer;
    }

    private List<Path> files() throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.toList();
        }
    }

    @Test
    void the_newest_changes_stay_in_visible_files_until_they_are_released() throws IOException {
        BufferSpace space = new BufferSpace(directory, MIB, 0, Runnable::run);
        ChangeBuffer buffer = filled(space, 5 * MIB);

        assertThat(files().stream().mapToLong(file -> file.toFile().length()).sum())
                .isBetween(3L * MIB, 5L * MIB);
        assertThat(buffer.read(40, 100)).isNull();
        for (long after = 60; after < 100; after++) {
            ChangeBuffer.Batch batch = Objects.requireNonNull(buffer.read(after, after + 1));
            assertThat(batch.logMillis()).isEqualTo(10 * after);
            assertThat(GroupChange.decode(batch.changes()).commands().getLong()).isEqualTo(after + 1);
            assertThat(batch.changes().remaining()).isZero();
        }
        assertThatIOException().isThrownBy(() -> buffer.read(100, 101));

        buffer.release(100);
        assertThat(space.bytes()).isZero();
        assertThat(files()).isEmpty();
    }

    @Test
    void the_disk_reserve_is_not_used() throws IOException {
        long free = Files.getFileStore(directory).getTotalSpace();

        assertThat(filled(new BufferSpace(directory, MIB, free, Runnable::run), 100 * MIB)
                        .read(60, 100))
                .isNull();
        assertThat(files()).isEmpty();
    }

    @Test
    void a_stalled_disk_does_not_fill_the_heap() {
        BufferSpace space = new BufferSpace(directory, MIB, 0, _ -> {});
        var _ = filled(space, 100 * MIB);

        assertThat(space.bytes()).isBetween(4L * MIB, 5L * MIB);
    }

    @Test
    void a_damaged_file_counts_as_lost() throws IOException {
        ChangeBuffer buffer = filled(new BufferSpace(directory, MIB, 0, Runnable::run), 100 * MIB);
        for (Path file : files()) {
            Files.write(file, new byte[] {1}, StandardOpenOption.WRITE);
        }

        assertThat(buffer.read(10, 100)).isNull();
    }
}
