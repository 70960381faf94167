package dev.balsa.raft.log;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Reads the log of a stopped node from its first live entry to its end, without changing anything. Owned by one thread.
 *
 * <p>Every record is verified. The reader sees what opening the log would yield: it omits a torn tail and the entries
 * of a pending truncation, and includes the entries from the journal.
 */
public final class SegmentLogReader implements Closeable {
    private static final int WINDOW_BYTES = 256 << 10;

    private final LogFiles files;
    private final LogDirectory directory;
    private final RecordWindow window = new RecordWindow(WINDOW_BYTES);
    private final JournalTail journal;
    private int segment = -1;
    private @Nullable LogFile file;
    private @Nullable SegmentWalk walk;

    private SegmentLogReader(LogFiles files, LogDirectory directory, JournalTail journal) {
        this.files = files;
        this.directory = directory;
        this.journal = journal;
    }

    /**
     * @throws LogDamagedException if the metadata is damaged or files are missing
     * @throws IOException if there is no log, or a node has it open
     */
    public static SegmentLogReader open(Path directory) throws IOException {
        LogFiles files = DiskFiles.lockShared(directory);
        try {
            return open(files, () -> openJournal(JournalFiles.besideLog(directory)));
        } catch (IOException | RuntimeException e) {
            files.close();
            throw e;
        }
    }

    private static SegmentLogReader openJournal(Path journal) throws IOException {
        if (!Files.exists(journal.resolve(LogMeta.FILE))) {
            throw new IOException("the tail of the log may be in the directory " + journal + ", which is missing");
        }
        return open(journal);
    }

    /** Reads the whole log, including its tail in the journal. Does nothing if the directory has no segment log. */
    public static void verify(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            return;
        }
        try (LogFiles files = DiskFiles.lockShared(directory)) {
            if (LogDirectory.read(files).meta() == null) {
                return;
            }
        }
        try (SegmentLogReader log = open(directory)) {
            while (log.next() != null) {
                // Reading a record verifies it.
            }
        }
    }

    static SegmentLogReader open(LogFiles files, JournalTail.Opener journal) throws IOException {
        LogDirectory directory = LogDirectory.read(files);
        @Nullable LogMeta meta = directory.meta();
        if (meta == null) {
            throw new IOException(files.path("") + " holds no log");
        }
        return new SegmentLogReader(files, directory, new JournalTail(meta, journal));
    }

    /** The index of the first live entry, which does not exist if the log is empty. */
    public long firstIndex() {
        @Nullable LogMeta meta = directory.meta();
        return meta == null ? 1 : meta.firstIndex();
    }

    /**
     * The next entry, null at the end.
     *
     * @throws LogDamagedException with file and offset; a further call throws again
     */
    public @Nullable LogRecord next() throws IOException {
        while (true) {
            @Nullable SegmentWalk current = walk;
            if (current == null) {
                if (!openNext()) {
                    return journal.next();
                }
            } else if (!current.advance()) {
                closeSegment();
            } else if (current.index() >= firstIndex()) {
                journal.follows(current.index());
                return current.record();
            }
        }
    }

    private boolean openNext() throws IOException {
        if (segment + 1 >= directory.segments().size()) {
            return false;
        }
        segment++;
        long first = directory.segments().get(segment);
        String name = SegmentHeader.fileName(first);
        @Nullable LogMeta meta = directory.meta();
        LogFile opened = files.openForReading(name);
        file = opened;
        SegmentHeader header = SegmentHeader.read(opened, files.path(name), meta == null ? 0 : meta.logId(), first);
        walk = new SegmentWalk(window, opened, files.path(name), header, directory.bounds(segment));
        return true;
    }

    private void closeSegment() throws IOException {
        walk = null;
        window.detach();
        if (file != null) {
            file.close();
            file = null;
        }
    }

    @Override
    public void close() throws IOException {
        segment = directory.segments().size();
        closeSegment();
        journal.close();
        files.close();
    }
}
