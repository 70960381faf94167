package dev.balsa.node.replica;

import dev.balsa.node.replica.ApplyQueue.Progress;
import dev.balsa.node.state.ReplicaState;
import dev.balsa.node.state.StateSnapshot;
import dev.balsa.raft.Proposal;
import dev.balsa.raft.RaftFailure;
import dev.balsa.raft.StateMachine;
import java.io.IOError;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The Raft state machine of a slot group. It passes committed entries to the group's loop, in order. The view for a
 * snapshot is taken in the same order, so it contains exactly the preceding entries. Called by the log's apply thread.
 */
public final class SlotGroupStateMachine implements StateMachine {
    private static final Logger LOG = LoggerFactory.getLogger(SlotGroupStateMachine.class);

    private final SlotGroup group;
    private final ApplyQueue queue;
    private final Supplier<ReplicaState> emptyState;
    private final ExecutorService background;
    private final SnapshotTrigger trigger;
    private final Consumer<Throwable> onFailure;
    private final boolean compress;
    private final long snapshotBytesPerSecondMax;
    private final Views views;
    private final SavedState saved;
    private final LeaderListener leaders;
    private final String self;
    private final AtomicReference<@Nullable SnapshotDone> queuedSave = new AtomicReference<>();
    private final WorkScheduler scheduler;
    private final CommandGuard guard;
    /** Whether a snapshot is being written. Owned by the loop. */
    private boolean saving;

    private volatile long term;
    /** Whether an entry was abandoned, so that only a snapshot or a restart can rebuild the state. */
    private volatile boolean abandoned;
    /** Owned by the loop. */
    private boolean closed;
    /** Whether the state has been released for a snapshot that is not loaded yet. Owned by the loop. */
    private boolean released;

    /**
     * The dependencies of a state machine, apart from its group.
     *
     * @param emptyState creates the state that a snapshot is loaded into
     * @param background writes snapshots; one thread is enough
     * @param self this replica's Raft address
     * @param onFailure terminates the process when this replica cannot continue
     */
    public record Parts(
            Supplier<ReplicaState> emptyState,
            ExecutorService background,
            SnapshotTrigger trigger,
            Views views,
            SavedState saved,
            LeaderListener leaders,
            String self,
            Consumer<Throwable> onFailure) {}

    /** Listener for leader changes of this group. Thread-safe. */
    @FunctionalInterface
    public interface LeaderListener {
        /** @param raftAddress empty if no leader is known */
        void onLeader(long term, String raftAddress);
    }

    public SlotGroupStateMachine(SlotGroup group, SlotGroupConfig config, Parts parts) {
        this.group = group;
        this.queue = group.applied();
        this.compress = config.rdbCompression();
        this.snapshotBytesPerSecondMax = config.snapshotBytesPerSecondMax();
        this.emptyState = parts.emptyState();
        this.background = parts.background();
        this.trigger = parts.trigger();
        this.views = parts.views();
        this.saved = parts.saved();
        this.leaders = parts.leaders();
        this.self = parts.self();
        group.scripts().self(self);
        group.scripts().onStall(this::cancelQueuedSave);
        this.onFailure = parts.onFailure();
        group.context().onFailure(onFailure);
        scheduler = group.context().background;
        guard = group.context().environment.guard(group.name());
        group.runner().guard(guard);
    }

    @Override
    public void apply(long index, long term, ByteBuffer data, @Nullable Proposal proposal) {
        if (abandoned) {
            failed(new IllegalStateException("group " + group.name() + " has added this replica again while it was"
                    + " being removed: a restart replays its log"));
            return;
        }
        group.scripts().verdicts().committed(data);
        EntryTask task = new EntryTask(index, term, data, proposal);
        if (proposal == null) {
            // Follower path. A local read or a leader start goes through the same queue, so it runs after this entry.
            queue.putLazily(task.bytes, task);
        } else {
            queue.putTask(task.bytes, task);
        }
    }

    /** Answers the costly reads that precede an entry, applies the entry, and lets the background work catch up. */
    private final class EntryTask implements ApplyQueue.Task {
        private final long index;
        private final long entryTerm;
        private final ByteBuffer data;
        private final @Nullable Proposal proposal;
        private final int bytes;
        private final GroupTimes.@Nullable Timeline timeline;
        private boolean applied;

        EntryTask(long index, long entryTerm, ByteBuffer data, @Nullable Proposal proposal) {
            this.index = index;
            this.entryTerm = entryTerm;
            this.data = data;
            this.proposal = proposal;
            bytes = data.remaining();
            timeline = proposal == null ? null : group.runner().times.committedTimeline();
        }

        @Override
        public Progress step() {
            if (closed || released) {
                return Progress.DONE;
            }
            try {
                return advance();
            } catch (RuntimeException | Error failure) {
                if (applied) {
                    throw failure;
                }
                // The queue would go on with the next entry.
                onApplyFailure(failure);
                return Progress.DONE;
            }
        }

        private Progress advance() {
            if (applied) {
                guarded(scheduler::catchUp);
            } else if (group.scripts().nesting().defers(data) || awaitsSnapshot() || awaitsTier()) {
                return Progress.BLOCKED;
            } else if (group.tryAnswerCostlyRead(proposal)) {
                return Progress.MORE;
            } else {
                apply();
            }
            return scheduler.holdsBackWrites() ? Progress.MORE : Progress.DONE;
        }

        @Override
        public ByteBuffer entry() {
            return data;
        }

        private boolean awaitsTier() {
            GroupTier tier = group.tier();
            return tier != null && tier.delays(group.context(), index, data, proposal != null, saving);
        }

        private void apply() {
            applied = true;
            long began = System.nanoTime();
            GroupTimes times = group.runner().times;
            times.applies(timeline);
            guarded(() -> {
                guard.beginEntry(index, data);
                group.apply(index, entryTerm, data, proposal);
            });
            if (guard.endEntry()) {
                trigger.force();
            }
            times.applies(null);
            trigger.applied(
                    bytes,
                    System.nanoTime() - began,
                    group.state().usedBytes() + group.keyspace().coldBytes());
        }
    }

    /** A follower cannot refuse writes, so it falls behind until its snapshot has released memory. */
    private boolean awaitsSnapshot() {
        return saving && !group.leads() && group.context().isShortOfMemory();
    }

    @Override
    public boolean hasCapacity(int entries, long bytes) {
        return queue.hasCapacity(entries, bytes);
    }

    @Override
    public boolean isBehind() {
        return queue.isBehind();
    }

    @Override
    public boolean isRebuilding() {
        return group.context().rebuildsIndexes;
    }

    @Override
    public boolean prefersToFollow() {
        return group.context().environment.prefersToFollow();
    }

    @Override
    public void save(Path directory, SnapshotDone done) {
        queuedSave.set(done);
        queue.put(0, () -> {
            if (!queuedSave.compareAndSet(done, null)) {
                return;
            }
            if (closed || released || !views.tryOpen()) {
                done.postponed("another view of the data is open: try again");
                return;
            }
            try {
                StateSnapshot view = group.state().snapshot();
                saved.writing(System.currentTimeMillis(), group.runner().appliedWrites());
                var options = new SnapshotFiles.SaveOptions(
                        System.currentTimeMillis(),
                        group.state().usedBytes(),
                        compress,
                        snapshotBytesPerSecondMax,
                        group.context().environment::holdsTooMuch);
                background.execute(() -> write(directory, view, options, done));
                saving = true;
            } catch (RuntimeException e) {
                views.closed();
                done.failed(e);
            }
        });
    }

    /** Raft installs no snapshot while it saves one, and the script ahead of the save may need that snapshot. */
    private void cancelQueuedSave() {
        SnapshotDone done = queuedSave.getAndSet(null);
        if (done != null) {
            done.failed(new IOException("a script is waiting for the leader: try again"));
        }
    }

    private void write(Path directory, StateSnapshot view, SnapshotFiles.SaveOptions options, SnapshotDone done) {
        boolean ok = false;
        try {
            SnapshotFiles.write(directory, view, options);
            ok = true;
            trigger.saved();
            saved.written(System.currentTimeMillis(), true);
            done.saved(List.of(SnapshotFiles.FILE));
        } catch (IOException | IOError | RuntimeException e) {
            LOG.error("group {}: snapshot failed", group.name(), e);
            done.failed(e);
        } finally {
            if (!ok) {
                saved.written(System.currentTimeMillis(), false);
            }
            release(view);
        }
    }

    /** Closes the open view. Its reader, which may outlive the loop during a shutdown, calls this when it is done. */
    void release(StateSnapshot view) {
        try {
            group.loop().execute(() -> {
                saving = false;
                view.close();
                views.closed();
                group.housekeeping().changed();
            });
        } catch (RejectedExecutionException _) {
            view.close();
            views.closed();
        }
    }

    /** Loads a snapshot off the loop. The old state is released first, so that both are not in memory together. */
    @Override
    public boolean load(Path directory, long lastIndex, long lastTerm) {
        group.scripts().snapshotFollows(true);
        onLoopAndWait(this::releaseState);
        group.scripts().snapshotFollows(false);
        abandoned = false;
        Path file = directory.resolve(SnapshotFiles.FILE);
        ReplicaState loading = emptyState.get();
        Runnable loaded = TierAttachment.attachForLoad(group.context(), loading.keyspace());
        try {
            long logMillis = SnapshotFiles.load(
                    directory,
                    loading,
                    (bytes, _) -> group.context().environment.loading(file, bytes));
            onLoopAndWait(() -> {
                loaded.run();
                group.state().close();
                group.runner().restore(loading, lastIndex, logMillis);
                released = false;
                group.restored();
            });
            LOG.info("group {}: loaded the snapshot up to index {}", group.name(), lastIndex);
            return true;
        } catch (IOException | RuntimeException e) {
            LOG.error("group {}: cannot load the snapshot in {}", group.name(), directory, e);
            loaded.run();
            loading.close();
            return false;
        }
    }

    private void releaseState() {
        if (!released) {
            released = true;
            ReplicaState old = group.state();
            ReplicaState empty = emptyState.get();
            TierAttachment.attach(group.context(), empty.keyspace());
            group.runner().restore(empty, 0, 0);
            group.housekeeping().changed();
            views.whenClosed(old::close);
        }
    }

    /** Called when a triggered snapshot has failed. The trigger fires again after the same amount of log. */
    void snapshotFailed() {
        trigger.saved();
    }

    @Override
    public void leaderStart(long newTerm) {
        term = newTerm;
        queue.putTask(0, () -> {
            // A node that has just started would otherwise expire keys by a clock that may be wrong.
            if (!closed && !group.context().environment.tryConfirmClock()) {
                return Progress.BLOCKED;
            }
            LOG.info("group {}: leads in term {}", group.name(), newTerm);
            group.leaderStart();
            leaders.onLeader(newTerm, self);
            return Progress.DONE;
        });
    }

    @Override
    public void leaderStop(RaftFailure reason) {
        queue.put(0, () -> {
            LOG.info("group {}: stepped down in term {}: {}", group.name(), term, reason);
            group.leaderStop();
            leaders.onLeader(term, "");
        });
    }

    @Override
    public void following(String leader, long newTerm) {
        // Routing must not wait for the apply queue. The reports that are still queued have lower terms.
        LOG.info("group {}: follows {} in term {}", group.name(), leader, newTerm);
        leaders.onLeader(newTerm, leader);
    }

    @Override
    public int entryFormat() {
        return group.features().advertised();
    }

    @Override
    public void failed(Throwable cause) {
        onFailure.accept(cause);
    }

    /** Called on the loop. */
    boolean isClosed() {
        return closed;
    }

    /** Frees the data. Entries that are still queued are not applied. Called on the loop. */
    public void close() {
        if (!closed) {
            closed = true;
            views.whenClosed(group.state()::close);
        }
    }

    private void guarded(Runnable work) {
        try {
            work.run();
        } catch (RuntimeException | Error failure) {
            onApplyFailure(failure);
        }
    }

    private void onApplyFailure(Throwable failure) {
        switch (failure) {
            case ScriptWatch.Closed end -> LOG.info("group {}: {}", group.name(), end.getMessage());
            case ScriptWatch.Abandoned end -> {
                LOG.info("group {}: {}", group.name(), end.getMessage());
                abandoned = true;
                releaseState(); // No read may see the part of the entry that was applied.
            }
            default -> {
                // This replica may have diverged from the others, so it must not serve any more requests.
                LOG.error("group {}: failed to apply a log entry, stopping this replica", group.name(), failure);
                guard.failed();
                group.close();
                onFailure.accept(failure);
            }
        }
    }

    private void onLoopAndWait(Runnable work) {
        if (group.loop().inEventLoop()) {
            work.run();
        } else {
            CompletableFuture.runAsync(work, queue).join();
        }
    }

    /** Allows one open view of a keyspace at a time, for a snapshot or a digest. Thread-safe. */
    public static final class Views {
        private final AtomicBoolean open = new AtomicBoolean();
        private @Nullable Runnable afterwards;

        boolean tryOpen() {
            return open.compareAndSet(false, true);
        }

        boolean isOpen() {
            return open.get();
        }

        synchronized void closed() {
            open.set(false);
            Runnable work = afterwards;
            afterwards = null;
            if (work != null) {
                work.run();
            }
        }

        /** Runs {@code work} now, or when the open view is closed. */
        synchronized void whenClosed(Runnable work) {
            if (open.get()) {
                afterwards = work;
            } else {
                work.run();
            }
        }
    }
}
