package dev.balsa.raft.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.ClosedChannelException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The state of a log file after an interrupt or a failed fsync. */
final class DiskFileTest {
    @TempDir
    Path directory = Path.of("");

    @Test
    void an_fsync_that_failed_is_final() throws IOException {
        // The kernel marks the pages clean after the first failure, so later calls report success.
        for (IOException first : List.of(
                new IOException("Input/output error"),
                new ClosedByInterruptException(),
                new ClosedChannelException())) {
            Queue<IOException> failures = new ArrayDeque<>(List.of(first));
            DiskSync sync = new DiskSync(
                    () -> {
                        IOException next = failures.poll();
                        if (next != null) {
                            throw next;
                        }
                    },
                    () -> {});
            try (DiskFile file = new DiskFile(directory.resolve("a"), true, path -> sync)) {
                file.write(ByteBuffer.wrap(new byte[] {1}), 0);
                assertThatThrownBy(file::force).isSameAs(first);
                assertThatThrownBy(file::force).hasRootCause(first);
            }
        }
    }

    @Test
    void an_interrupt_reaches_no_fsync_and_ends_no_file() throws IOException {
        try (DiskFile file = new DiskFile(directory.resolve("a"), true)) {
            Thread.currentThread().interrupt();
            file.write(ByteBuffer.wrap(new byte[] {1, 2, 3}), 0);
            file.force();
            DiskSync.directory(directory);
            DiskSync.file(directory.resolve("a"));
            ByteBuffer read = ByteBuffer.allocate(3);
            file.read(read, 0);
            assertThat(read.array()).containsExactly(1, 2, 3);
        } finally {
            assertThat(Thread.interrupted())
                    .as("the interrupt flag is preserved")
                    .isTrue();
        }
    }
}
