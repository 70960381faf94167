package dev.balsa.raft.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The journal of two logs on a real disk. {@link JournalCrashTest} covers crashes. */
final class JournalTest {
    private static final TestBatch ENTRIES = TestBatch.of(1, 20, 1, 100);

    @TempDir
    Path directory = Path.of("");

    /** Returns the disk state after a power failure when both logs were written but only the journal was synced. */
    private Path afterPowerFailure() throws IOException {
        Path running = directory.resolve("running");
        Path left = directory.resolve("left");
        try (Journal journal = Journal.open(running, 1 << 20);
                SegmentLog first = open(running, "g0");
                SegmentLog second = open(running, "g1")) {
            Journal.Part one = journal.join("g0", first, LogListener.NONE);
            Journal.Part other = journal.join("g1", second, LogListener.NONE);
            assertThat(one.add(ENTRIES) && other.add(ENTRIES)).isTrue();
            journal.write();
            assertThat(one.has(20)).isTrue();
            assertThat(one.has(21)).isFalse();
            try (Stream<Path> files = Files.walk(running)) {
                for (Path file : files.toList()) {
                    Files.copy(file, left.resolve(running.relativize(file).toString()));
                }
            }
        }
        return left;
    }

    private static SegmentLog open(Path node, String name) throws IOException {
        return SegmentLog.open(node.resolve(name).resolve("log"), SegmentLogConfig.defaults(), LogListener.NONE);
    }

    private static int version(Path node) throws IOException {
        byte[] meta = Files.readAllBytes(node.resolve("g0/log/meta"));
        return ByteBuffer.wrap(meta).order(ByteOrder.LITTLE_ENDIAN).getInt(8);
    }

    @Test
    void entries_that_a_log_has_lost_are_restored_from_the_journal_at_open() throws IOException {
        Path left = afterPowerFailure();
        List<TestBatch.Entry> read = new ArrayList<>();
        try (SegmentLogReader reader = SegmentLogReader.open(left.resolve("g1/log"))) {
            for (LogRecord record = reader.next(); record != null; record = reader.next()) {
                read.add(TestBatch.Entry.of(record));
            }
        }
        assertThat(read).isEqualTo(ENTRIES.entries());
        try (Journal journal = Journal.open(left, 1 << 20);
                SegmentLog log = open(left, "g1")) {
            assertThat(log.isEmpty()).isTrue();
            journal.join("g1", log, LogListener.NONE);
            assertThat(SegmentLogCrashTest.entries(log)).isEqualTo(ENTRIES.entries());
        }
    }

    @Test
    void programs_that_know_no_journal_open_a_log_only_when_it_was_closed() throws IOException {
        Path left = afterPowerFailure();
        assertThat(version(directory.resolve("running"))).as("closed").isEqualTo(1);
        assertThat(version(left)).as("not closed").isEqualTo(2);
    }

    @Test
    void a_log_is_not_opened_without_the_journal_that_may_hold_its_end() throws IOException {
        Path left = afterPowerFailure();
        try (Stream<Path> files = Files.list(left.resolve("journal"))) {
            for (Path file : files.toList()) {
                Files.delete(file);
            }
        }
        try (Journal journal = Journal.open(left, 1 << 20);
                SegmentLog log = open(left, "g0")) {
            assertThatThrownBy(() -> journal.join("g0", log, LogListener.NONE))
                    .hasMessageContaining("may be in the sibling directory 'journal', which is missing");
        }
    }

    @Test
    void a_journal_that_rotted_is_damage() throws IOException {
        Path left = afterPowerFailure();
        Path segment = left.resolve("journal").resolve(SegmentHeader.fileName(1));
        try (var file = new RandomAccessFile(segment.toFile(), "rw")) {
            file.seek(SegmentHeader.DATA_START + 300);
            file.write(1);
        }
        assertThatThrownBy(() -> Journal.open(left, 1 << 20)).isInstanceOf(LogDamagedException.class);
    }

    @Test
    void a_settled_journal_is_short_again_and_the_logs_have_all() throws IOException {
        try (Journal journal = Journal.open(directory, 64 << 10);
                SegmentLog log = open(directory, "g0")) {
            Journal.Part part = journal.join("g0", log, LogListener.NONE);
            long next = 1;
            long due;
            while ((due = journal.due()) == 0) {
                TestBatch batch = TestBatch.of(next, 50, 1, 100);
                assertThat(part.add(batch)).isTrue();
                journal.write();
                log.sync(false);
                log.append(batch);
                next += 50;
            }
            assertThat(log.syncedIndex()).isLessThan(next - 1);
            assertThat(journal.due()).as("it is being settled").isZero();
            journal.checkpoint(due);
            assertThat(log.syncedIndex()).isEqualTo(next - 1);
            assertThat(journal.due()).isZero();
        }
    }
}
