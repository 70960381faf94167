package dev.balsa.raft.jraft;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.storage.LogManager;
import java.nio.file.Path;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Stops a replica whose leader lacks an entry that the replica knows as committed. Raft rules that out while a majority
 * keeps its data. Otherwise this replica may hold the only copy of acknowledged writes, which JRaft would truncate.
 * Thread-safe.
 */
final class CommitGuard {
    private final Group group;
    private final Path directory;
    private final Supplier<LogId> applied;

    /** The last entry that an earlier run knew as committed. The log may have lost it, if it was not synced. */
    private volatile LogId remembered = new LogId();

    private volatile @Nullable Prefix prefix;

    interface Group {
        @Nullable
        Node node();

        @Nullable
        LogManager log();

        long writtenTerm();

        void fail(Throwable cause);
    }

    /** The entries of this log are committed up to the index. A replica that is reopened has another log. */
    private record Prefix(LogManager log, long index) {}

    /** @param applied returns the last entry that the state machine has received */
    CommitGuard(Group group, Path directory, Supplier<LogId> applied) {
        this.group = group;
        this.directory = directory;
        this.applied = applied;
    }

    void remember(LogId committed) {
        remembered = committed;
    }

    /** Returns the last entry that is known as committed together with its term. */
    LogId last() {
        LogId now = applied.get();
        return now.getIndex() > remembered.getIndex() ? now : remembered;
    }

    void tick() {
        Node node = group.node();
        LogManager log = group.log();
        if (node == null || log == null) {
            return;
        }
        Prefix known = prefix;
        long index = Math.max(NodeIndexes.committed(node), NodeIndexes.applied(node));
        if (known != null && known.log.equals(log)) {
            index = Math.max(index, known.index);
        } else {
            LogId last = last();
            index = log.getTerm(last.getIndex()) == last.getTerm() ? Math.max(index, last.getIndex()) : index;
        }
        prefix = new Prefix(log, index);
    }

    /** Logs that agree on an entry agree on all earlier ones, so one comparison covers a request. */
    @Nullable
    String refusal(AppendEntriesRequest request) {
        Prefix known = prefix;
        long overlap = known == null ? 0 : Math.min(known.index - request.getPrevLogIndex(), request.getEntriesCount());
        if (overlap <= 0) {
            return null;
        }
        long term = request.getEntries((int) overlap - 1).getTerm();
        return refusal(request.getServerId(), request.getTerm(), new LogId(request.getPrevLogIndex() + overlap, term));
    }

    /** Returns null if the committed entries are compatible with an entry of the leader. Fails the replica otherwise. */
    @Nullable
    String refusal(String leader, long leaderTerm, LogId entry) {
        // JRaft rejects a deposed leader, whose log may well differ. The term is read last, because it only grows.
        if (!contradicts(entry) || leaderTerm < group.writtenTerm() || group.log() == null) {
            return null;
        }
        String reason = "the leader " + leader + " lacks committed entries: its entry " + entry.getIndex()
                + " of term " + entry.getTerm() + " would replace them. A majority of the members has lost data, as"
                + " by a start from old copies. The files in " + directory + " are intact, and may hold the only copy"
                + " of acknowledged writes: save them with 'balsa log export', and only then start this node with an"
                + " empty directory";
        group.fail(new IllegalStateException(reason));
        return reason;
    }

    private boolean contradicts(LogId entry) {
        LogId last = last();
        // Terms never decrease along a log, which decides also for entries that have been compacted.
        if (entry.getIndex() <= last.getIndex() && entry.getTerm() > last.getTerm()
                || entry.getIndex() >= last.getIndex() && entry.getTerm() < last.getTerm()) {
            return true;
        }
        Prefix known = prefix;
        long own = known == null || !known.log.equals(group.log()) || entry.getIndex() > known.index
                ? 0
                : known.log.getTerm(entry.getIndex());
        return own != 0 && own != entry.getTerm();
    }
}
