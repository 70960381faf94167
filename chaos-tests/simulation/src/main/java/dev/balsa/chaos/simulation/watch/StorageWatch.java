package dev.balsa.chaos.simulation.watch;

import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.option.LogStorageOptions;
import com.alipay.sofa.jraft.option.RaftMetaStorageOptions;
import com.alipay.sofa.jraft.storage.LogStorage;
import com.alipay.sofa.jraft.storage.RaftMetaStorage;
import com.alipay.sofa.jraft.storage.snapshot.Snapshot;
import dev.balsa.raft.jraft.log.SegmentLogStorage;
import dev.balsa.raft.log.SegmentLog;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The substitutes for JRaft's calls of the log and the vote file. They check that the storage keeps what it has
 * reported as durable, that a member votes once in a term, and that no committed entry is truncated. Stateless.
 */
public final class StorageWatch {
    private static final String SNAPSHOT = Snapshot.JRAFT_SNAPSHOT_PREFIX;

    private StorageWatch() {}

    private static WatchedReplica replica(Predicate<WatchedReplica> wanted) {
        return Objects.requireNonNull(RaftWatch.find(wanted));
    }

    /** Applies an action to the owner of a storage. A replica that has failed to close in time has none. */
    private static void withOwner(Object storage, Consumer<WatchedReplica> action) {
        Optional.ofNullable(RaftWatch.find(replica -> storage.equals(replica.log) || storage.equals(replica.votes)))
                .ifPresent(action);
    }

    // -- the vote file ----------------------------------------------------------------------------------------------

    public static boolean init(RaftMetaStorage votes, Object options) {
        RaftMetaStorageOptions typed = (RaftMetaStorageOptions) options;
        WatchedReplica replica =
                replica(one -> one.config.group().equals(typed.getNode().getGroupId()));
        replica.votes = votes;
        boolean opened = votes.init(typed);
        if (opened && votes.getTerm() == 0 && replica.stable.term == 0) {
            replica.history().opensEmpty(replica.name());
        }
        if (opened) {
            stored(replica, votes.getTerm(), votes.getVotedFor(), "restarts with");
        }
        return opened;
    }

    public static boolean setTermAndVotedFor(RaftMetaStorage votes, long term, PeerId vote) {
        boolean written = votes.setTermAndVotedFor(term, vote);
        if (written) {
            withOwner(votes, replica -> stored(replica, term, vote, "stores"));
        }
        return written;
    }

    public static boolean setVotedFor(RaftMetaStorage votes, PeerId vote) {
        boolean written = votes.setVotedFor(vote);
        if (written) {
            withOwner(votes, replica -> stored(replica, replica.stable.term, vote, "stores"));
        }
        return written;
    }

    private static void stored(WatchedReplica replica, long term, PeerId peer, String verb) {
        StableState stable = replica.stable;
        String vote = peer.isEmpty() ? "" : peer.toString();
        if (term < stable.term || term == stable.term && !stable.vote.isEmpty() && !stable.vote.equals(vote)) {
            replica.fail(verb + " the vote '" + vote + "' in term " + term + ", after the vote '" + stable.vote
                    + "' in term " + stable.term);
        }
        stable.term = term;
        stable.vote = vote;
    }

    // -- the log ----------------------------------------------------------------------------------------------------

    public static boolean init(LogStorage log, Object options) {
        LogStorageOptions typed = (LogStorageOptions) options;
        WatchedReplica replica = replica(one -> one.config.group().equals(typed.getGroupId()));
        replica.log = log;
        if (!log.init(typed)) {
            return false;
        }
        GroupHistory.Position promised = replica.stable.last;
        LogEntry kept = log.getEntry(promised.index());
        if (promised.index() >= log.getFirstLogIndex()
                && (kept == null || promised.term() != 0 && kept.getId().getTerm() != promised.term())) {
            replica.fail("restarts without entry " + promised.index() + ", which it had reported as synced");
        }
        if (log.getLastLogIndex() > replica.stable.endMax) {
            replica.fail("restarts with entry " + log.getLastLogIndex() + ", which it had dropped");
        }
        replica.stable.endMax = log.getLastLogIndex();
        LogEntry last = log.getEntry(log.getLastLogIndex());
        if (last != null) {
            synced(replica, last);
        }
        return true;
    }

    public static int appendEntries(LogStorage log, List<LogEntry> entries) {
        withOwner(log, replica -> {
            replica.history().appending(entries);
            replica.stable.endMax = Long.MAX_VALUE;
        });
        int count = log.appendEntries(entries);
        if (count > 0) {
            withOwner(log, replica -> {
                synced(replica, entries.get(count - 1));
                replica.stable.lastBatch = entries.getFirst().getId().getIndex();
            });
        }
        return count;
    }

    private static void synced(WatchedReplica replica, LogEntry last) {
        replica.stable.last = GroupHistory.Position.of(last);
        replica.history().synced(replica.name(), replica.stable.last);
    }

    public static boolean truncateSuffix(LogStorage log, long lastKept) {
        withOwner(log, replica -> {
            replica.stable.lastBatch = 0;
            replica.history().truncates(replica.name(), lastKept, log::getEntry);
            if (replica.stable.last.index() > lastKept) {
                replica.stable.last = new GroupHistory.Position(0, lastKept);
            }
        });
        boolean truncated = log.truncateSuffix(lastKept);
        withOwner(log, replica -> {
            replica.stable.endMax = truncated ? lastKept : replica.stable.endMax;
            if (truncated
                    && lastKept >= log.getFirstLogIndex()
                    && log.getLastLogIndex() < replica.stable.last.index()) {
                replica.fail("has truncated entry " + lastKept + ", which it had to keep");
            }
        });
        return truncated;
    }

    public static boolean truncatePrefix(LogStorage log, long firstKept) {
        withOwner(log, replica -> {
            String[] names =
                    replica.config.directory().resolve("snapshots").toFile().list();
            if (names != null
                    && Stream.of(names)
                            .filter(name -> name.startsWith(SNAPSHOT))
                            .allMatch(name -> Long.parseLong(name.substring(SNAPSHOT.length())) < firstKept - 1)) {
                replica.fail("drops the entries before " + firstKept + ", which no snapshot holds");
            }
        });
        return log.truncatePrefix(firstKept);
    }

    /** The journal has the entries before the log has them. */
    public static boolean addToJournal(SegmentLogStorage log, List<LogEntry> entries) {
        withOwner(log, replica -> replica.stable.endMax = Long.MAX_VALUE);
        return log.addToJournal(entries);
    }

    /** A log that takes a missing entry for synced would not sync it later. */
    public static void sync(SegmentLog log) throws IOException {
        log.sync();
        if (log.syncedIndex() >= log.nextIndex()) {
            Violation.report("a log reports entry " + log.syncedIndex() + " as synced, which it does not have");
        }
    }

    public static void sync(SegmentLog log, boolean eachBatch) {
        log.sync(eachBatch);
    }

    public static boolean reset(LogStorage log, long nextIndex) {
        withOwner(log, replica -> {
            replica.stable.last = GroupHistory.Position.START;
            replica.stable.lastBatch = 0;
        });
        return log.reset(nextIndex);
    }
}
