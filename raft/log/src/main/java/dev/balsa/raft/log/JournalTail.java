package dev.balsa.raft.log;

import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/** Reads the entries in a {@link Journal} that follow the end of one closed log. Owned by one thread. */
final class JournalTail implements Closeable {
    interface Opener {
        SegmentLogReader open() throws IOException;
    }

    private final LogMeta meta;
    private final Opener opener;
    private final Queue<JournalRound.Found> found = new ArrayDeque<>();
    private @Nullable SegmentLogReader journal;
    private long last;

    JournalTail(LogMeta meta, Opener opener) {
        this.meta = meta;
        this.opener = opener;
        this.last = meta.firstIndex() - 1;
    }

    /** Records that the log itself has this entry. */
    void follows(long index) {
        last = index;
    }

    /** Returns the next entry that the log lacks, or null if there is none. */
    @Nullable
    LogRecord next() throws IOException {
        if (!meta.journalled()) {
            return null;
        }
        SegmentLogReader rounds = journal;
        if (rounds == null) {
            rounds = opener.open();
            journal = rounds;
        }
        while (true) {
            JournalRound.Found next = found.poll();
            if (next == null) {
                LogRecord round = rounds.next();
                if (round == null) {
                    return null;
                }
                found.addAll(JournalRound.read(round));
            } else if (next.isOf(meta.logId(), meta.epoch()) && next.entry().index() > last) {
                next.requireIndex(last + 1);
                last++;
                return next.entry();
            }
        }
    }

    @Override
    public void close() throws IOException {
        if (journal != null) {
            journal.close();
        }
    }
}
