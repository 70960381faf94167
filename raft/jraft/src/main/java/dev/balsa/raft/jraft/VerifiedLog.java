package dev.balsa.raft.jraft;

import com.alipay.sofa.jraft.conf.ConfigurationManager;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.error.LogEntryCorruptedException;
import com.alipay.sofa.jraft.option.LogStorageOptions;
import com.alipay.sofa.jraft.storage.LogStorage;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A log that verifies the checksum of every record before the replica may vote. JRaft alone detects a corrupt record
 * only when it needs it, and until then the replica votes on the strength of entries that it cannot deliver.
 *
 * <p>Owned by JRaft's log manager, like the underlying log.
 */
final class VerifiedLog implements LogStorage {
    private final LogStorage log;
    private final String path;
    private final Consumer<Exception> unreadable;
    private volatile @Nullable ConfigurationManager configurations;
    private @Nullable String problem;

    VerifiedLog(LogStorage log, String path, Consumer<Exception> unreadable) {
        this.log = log;
        this.path = path;
        this.unreadable = unreadable;
    }

    /** The problem found in the log, or null. */
    @Nullable
    String problem() {
        return problem;
    }

    /** JRaft's table of the configurations in this log, null before it is opened. */
    @Nullable
    ConfigurationManager configurations() {
        return configurations;
    }

    @Override
    public boolean init(LogStorageOptions options) {
        configurations = options.getConfigurationManager();
        if (!log.init(options)) {
            problem = "the log in " + path + " cannot be opened";
            return false;
        }
        problem = firstProblem();
        if (problem != null) {
            // JRaft does not close a log whose init has failed.
            log.shutdown();
        }
        return problem == null;
    }

    private @Nullable String firstProblem() {
        long last = log.getLastLogIndex();
        long termBefore = 0;
        for (long index = log.getFirstLogIndex(); index <= last; index++) {
            LogEntry entry = log.getEntry(index);
            if (entry == null) {
                return "the log in " + path + " is damaged: entry " + index + " of " + last
                        + " is missing or unreadable";
            }
            if (entry.isCorrupted()) {
                return "the log in " + path + " is damaged: the checksum of entry " + index + " is wrong";
            }
            if (entry.getId().getIndex() != index || entry.getId().getTerm() < termBefore) {
                return "the log in " + path + " is damaged: entry " + index + " has the unexpected id " + entry.getId();
            }
            termBefore = entry.getId().getTerm();
        }
        return null;
    }

    @Override
    public void shutdown() {
        log.shutdown();
    }

    @Override
    public long getFirstLogIndex() {
        return log.getFirstLogIndex();
    }

    @Override
    public long getLastLogIndex() {
        return log.getLastLogIndex();
    }

    @Override
    public @Nullable LogEntry getEntry(long index) {
        LogEntry entry = log.getEntry(index);
        if (entry == null && index >= log.getFirstLogIndex() && index <= log.getLastLogIndex()) {
            // JRaft would treat null as an entry of term 0 and truncate the log there.
            var missing = new LogEntryCorruptedException("the log in " + path + " has lost entry " + index);
            unreadable.accept(missing);
            throw missing;
        }
        return entry;
    }

    @Override
    @Deprecated
    @SuppressWarnings("deprecation")
    public long getTerm(long index) {
        return log.getTerm(index);
    }

    @Override
    public boolean appendEntry(LogEntry entry) {
        return log.appendEntry(entry);
    }

    @Override
    public int appendEntries(List<LogEntry> entries) {
        return log.appendEntries(entries);
    }

    @Override
    public boolean truncatePrefix(long firstIndexKept) {
        return log.truncatePrefix(firstIndexKept);
    }

    @Override
    public boolean truncateSuffix(long lastIndexKept) {
        return log.truncateSuffix(lastIndexKept);
    }

    @Override
    public boolean reset(long nextLogIndex) {
        return log.reset(nextLogIndex);
    }
}
