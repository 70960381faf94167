package dev.balsa.raft.jraft;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Iterator;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.entity.LeaderChangeContext;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.error.RaftException;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotReader;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotWriter;
import dev.balsa.raft.Proposal;
import dev.balsa.raft.RaftFailure;
import dev.balsa.raft.StateMachine;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Adapts JRaft's callbacks to the group's state machine. Never throws into JRaft, where an exception is only logged or
 * leaves a flag set forever. An exception from the state machine fails the replica.
 *
 * <p>The adapter outlives a JRaft node. A node that is reopened in place replays from its last snapshot, and entries
 * that the state machine already has are skipped, so the state machine sees each entry once.
 *
 * <p>Called by one thread at a time, see {@code RingGuard}; the indexes may be read from any thread.
 */
final class JRaftStateMachine implements com.alipay.sofa.jraft.StateMachine {
    private static final Logger LOG = LoggerFactory.getLogger(JRaftStateMachine.class);
    private static final long NO_TERM = -1;

    private final Group group;
    private final StateMachine machine;
    private volatile long appliedIndex;
    private volatile long handedIndex;
    private volatile long snapshotIndex;
    private volatile LogId lastApplied = new LogId();
    private volatile @Nullable String refusal;
    private volatile boolean unable;
    private long leadingTerm = NO_TERM;

    /** The callbacks of the group, on the apply thread of JRaft. */
    interface Group extends GroupView {
        void leads(long term);

        void leadsNoLonger();

        String follows(String leader, long term);

        void onLeaderLost(long term);

        void configurationCommitted(Configuration configuration);

        void handed();

        long firstLogIndex();

        void broken(RaftException error);

        void fail(Throwable cause);
    }

    JRaftStateMachine(Group group, StateMachine machine) {
        this.group = group;
        this.machine = machine;
    }

    long appliedIndex() {
        return appliedIndex;
    }

    /** The last entry passed to the state machine; {@link #appliedIndex} can be ahead of it. */
    long handedIndex() {
        return handedIndex;
    }

    /** The last entry of the last batch or snapshot that the state machine has received. */
    LogId lastApplied() {
        return lastApplied;
    }

    long snapshotIndex() {
        return snapshotIndex;
    }

    /** The reason why the snapshot was not loaded, or null if it was. */
    @Nullable
    String refusal() {
        return refusal;
    }

    /** Returns whether loading failed because of this process rather than the files. */
    boolean wasUnable() {
        return unable;
    }

    @Override
    public void onApply(Iterator entries) {
        try {
            long term = lastApplied.getTerm();
            while (entries.hasNext()) {
                long index = entries.getIndex();
                if (index > appliedIndex) {
                    Proposal proposal = entries.done() instanceof InFlightProposal inFlight ? inFlight.take() : null;
                    // The log still reads the same buffer for slow followers, so the state machine gets its own
                    // position.
                    ByteBuffer data = entries.getData().duplicate();
                    // Set first: a thread that learns of the entry from the state machine must not read an older index.
                    appliedIndex = index;
                    term = entries.getTerm();
                    machine.apply(index, term, data, proposal);
                }
                entries.next();
            }
            handedIndex = appliedIndex;
            lastApplied = new LogId(appliedIndex, term);
            group.handed();
        } catch (Throwable t) {
            LOG.error("group {}: the state machine failed at entry {}", group.name(), appliedIndex, t);
            group.fail(t);
            entries.setErrorAndRollback(1, new Status(RaftError.ESTATEMACHINE, "the state machine threw %s", t));
        }
    }

    @Override
    public void onSnapshotSave(SnapshotWriter writer, Closure done) {
        var saving = new Saving(writer, done);
        if (saving.meta.getLastIncludedIndex() < appliedIndex) {
            // After a reopen in place, the state is ahead of the snapshot's index, so entries would be applied twice.
            saving.postponed("the log is still being replayed up to entry " + appliedIndex);
            return;
        }
        try {
            machine.save(saving.directory, saving);
        } catch (Throwable t) {
            saving.failed(t);
        }
    }

    /** A snapshot that is being written; completes once. */
    private final class Saving implements StateMachine.SnapshotDone {
        private final SnapshotWriter writer;
        private final SnapshotMeta meta;
        private final Closure done;
        private final Path directory;
        private final AtomicBoolean ended = new AtomicBoolean();

        Saving(SnapshotWriter writer, Closure done) {
            this.writer = writer;
            this.meta = writer.getCurrentMeta();
            this.done = done;
            this.directory = Path.of(writer.getPath());
        }

        @Override
        public void saved(List<String> fileNames) {
            if (!ended.compareAndSet(false, true)) {
                return;
            }
            Status status = Status.OK();
            try {
                SnapshotManifest.write(directory, meta, fileNames);
                boolean added = writer.addFile(SnapshotManifest.FILE_NAME);
                for (String name : fileNames) {
                    added &= writer.addFile(name);
                }
                if (!added) {
                    throw new IOException("duplicate snapshot file name in " + fileNames);
                }
                snapshotIndex = meta.getLastIncludedIndex();
            } catch (Throwable t) {
                LOG.error("group {}: cannot complete the snapshot in {}", group.name(), directory, t);
                status = failure(t);
            }
            done.run(status);
        }

        @Override
        public void failed(Throwable cause) {
            if (ended.compareAndSet(false, true)) {
                LOG.error("group {}: the snapshot in {} failed", group.name(), directory, cause);
                done.run(failure(cause));
            }
        }

        @Override
        public void postponed(String reason) {
            if (ended.compareAndSet(false, true)) {
                done.run(new Status(RaftError.EAGAIN, "%s", reason));
            }
        }

        /** Not EIO, which would stop the replica: the log is intact, and the next snapshot may succeed. */
        private static Status failure(Throwable cause) {
            return new Status(RaftError.ECANCELED, "%s", cause);
        }
    }

    @Override
    public boolean onSnapshotLoad(SnapshotReader reader) {
        try {
            SnapshotMeta meta = reader.load();
            Path directory = Path.of(reader.getPath());
            SnapshotManifest.verify(directory, meta);
            long lastIndex = meta.getLastIncludedIndex();
            if (lastIndex + 1 < group.firstLogIndex()) {
                // JRaft would throw on its apply thread, and wait for that thread forever.
                refusal = "the entries between the snapshot " + lastIndex + " and the log are missing";
                return false;
            }
            if (lastIndex > appliedIndex) {
                if (!load(directory, lastIndex, meta.getLastIncludedTerm())) {
                    refusal = "the state machine cannot read the snapshot in " + directory;
                    return false;
                }
                appliedIndex = lastIndex;
                lastApplied = new LogId(lastIndex, meta.getLastIncludedTerm());
            }
            snapshotIndex = lastIndex;
            return true;
        } catch (Throwable t) {
            LOG.error("group {}: cannot load the snapshot", group.name(), t);
            refusal = t instanceof IOException ? t.getMessage() : t.toString();
            return false;
        }
    }

    private boolean load(Path directory, long lastIndex, long lastTerm) {
        unable = true;
        boolean loaded = machine.load(directory, lastIndex, lastTerm);
        unable = false;
        return loaded;
    }

    /** JRaft repeats this call in the same term after an aborted leadership transfer, and sometimes spuriously. */
    @Override
    public void onLeaderStart(long term) {
        if (leadingTerm == term) {
            return;
        }
        leadingTerm = term;
        group.leads(term);
        guarded(() -> machine.leaderStart(term));
    }

    @Override
    public void onLeaderStop(Status status) {
        onStepDown();
    }

    private void onStepDown() {
        group.leadsNoLonger();
        if (leadingTerm != NO_TERM) {
            leadingTerm = NO_TERM;
            guarded(() -> machine.leaderStop(new RaftFailure.NotLeader(null)));
        }
    }

    @Override
    public void onStartFollowing(LeaderChangeContext context) {
        String leader = context.getLeaderId().getEndpoint().toString();
        String address = group.follows(leader, context.getTerm());
        guarded(() -> machine.following(address, context.getTerm()));
    }

    @Override
    public void onStopFollowing(LeaderChangeContext context) {
        group.onLeaderLost(context.getTerm());
    }

    @Override
    public void onConfigurationCommitted(Configuration configuration) {
        group.configurationCommitted(configuration);
    }

    @Override
    public void onError(RaftException error) {
        group.broken(error);
    }

    @Override
    public void onShutdown() {
        onStepDown();
    }

    private void guarded(Runnable call) {
        try {
            call.run();
        } catch (Throwable t) {
            LOG.error("group {}: the state machine failed", group.name(), t);
            group.fail(t);
        }
    }
}
