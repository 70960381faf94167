package dev.balsa.node.replica;

import dev.balsa.node.engine.Expiry;
import dev.balsa.node.replica.keystats.KeyCensus;
import dev.balsa.node.replica.keystats.KeyCounts;
import dev.balsa.node.state.ReplicaState;
import dev.balsa.node.state.SlotStates;
import dev.balsa.node.state.StateSnapshot;
import dev.balsa.node.state.metadata.ClusterMetadata;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.raft.GroupStatus;
import dev.balsa.raft.RaftFailure;
import dev.balsa.raft.RaftGroup;
import dev.balsa.raft.StateMachine;
import io.netty.channel.EventLoop;
import java.io.IOError;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The life cycle of one group's replica in this process, and the operations that other threads may call. Every access
 * to the state runs on the group's loop.
 */
public final class Replica implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Replica.class);

    /**
     * Entries in flight normally take milliseconds. If not, a disk or the network has stalled, and the transfer is
     * abandoned.
     */
    private static final long QUIET_MAX_MILLIS = 500;

    private final ClusterMap.Group spec;
    private final SlotGroup backend;
    private final SlotGroupStateMachine machine;
    private final SlotGroupStateMachine.Views views = new SlotGroupStateMachine.Views();
    private final ExecutorService background;
    private final SavedState saved = new SavedState();
    private final CompletableFuture<Void> leading = new CompletableFuture<>();
    private final KeyCensus census;
    private final GroupLoad load;
    private final AtomicBoolean transferringLeadership = new AtomicBoolean();
    private volatile RaftGroup raft;
    private volatile GroupStats stats;
    private final List<Consumer<ClusterMetadata>> metadataWatchers = new ArrayList<>();
    private SlotStates.Listener slotsListener = slots -> {};
    private int heldVersion;
    private volatile BitSet held;
    private volatile boolean waitsForSnapshot;
    private volatile ClusterMetadata cluster = ClusterMetadata.NONE;

    /**
     * The services that the replicas of a process share.
     *
     * @param background one thread that writes snapshots and computes digests
     * @param onFailure terminates the process
     */
    public record Surroundings(
            GroupEnvironment environment,
            CommandObserver observer,
            ExecutorService background,
            LeaderListener leaders,
            Consumer<Throwable> onFailure) {}

    /** Listener for the leader of each group. Thread-safe. */
    @FunctionalInterface
    public interface LeaderListener {
        /** @param raftAddress empty if no leader is known */
        void onLeader(int group, long term, String raftAddress);
    }

    /** @param self the Raft address of this node */
    @SuppressWarnings("NullAway.Init")
    public Replica(
            ClusterMap.Group spec,
            SlotGroupConfig config,
            EventLoop loop,
            Surroundings shared,
            String self,
            long seed) {
        this.spec = spec;
        this.held = spec.slotSet();
        this.background = shared.background();
        ReplicaState empty = newState(config);
        ScriptReach reach = new ScriptReach(spec.slots(), shared.environment().messages());
        this.load = new GroupLoad(loop, shared.observer());
        EntryRunner runner = new EntryRunner(empty, new LongReplies(loop), load, shared.environment()::nanos, reach);
        this.backend = new SlotGroup(name(spec.id()), config, loop, shared.environment(), runner, seed);
        shared.environment().listeners(spec.id()).forEach(runner.listeners()::add);
        this.stats = GroupStats.of(runner);
        backend.onChange(this::publish);
        this.machine = new SlotGroupStateMachine(
                backend,
                config,
                new SlotGroupStateMachine.Parts(
                        () -> newState(config),
                        background,
                        new SnapshotTrigger(config.snapshotLogBytes(), this::saveQuietly),
                        views,
                        saved,
                        (term, address) -> {
                            if (address.equals(self)) {
                                leading.complete(null);
                            }
                            shared.leaders().onLeader(spec.id(), term, address);
                        },
                        self,
                        shared.onFailure()));
        this.census = new KeyCensus(
                loop,
                backend::keyspace,
                backend::leads,
                () -> !backend.scripts().isRunning(),
                () -> backend.runner().hits() + backend.runner().misses());
    }

    /** Returns the state machine with which the log of this replica must be started. */
    public StateMachine machine() {
        return machine;
    }

    /** Connects the replica to its log, before any other use. */
    public void open(RaftGroup log) {
        raft = log;
        loop().execute(() -> backend.open(log));
    }

    private ReplicaState newState(SlotGroupConfig config) {
        ReplicaState made = new ReplicaState(config.databases(), config.arenaMaxBytes());
        made.slots().listener(now -> {
            if (made == state()) {
                slotsListener.arrived(now);
            }
        });
        return made;
    }

    public ClusterMap.Group spec() {
        return spec;
    }

    public int id() {
        return spec.id();
    }

    public EventLoop loop() {
        return backend.loop();
    }

    /** Returns the request path. */
    public SlotGroup backend() {
        return backend;
    }

    public boolean isLeader() {
        return raft.leadership().isLeader();
    }

    /** Returns the state; only on the group's loop. */
    public ReplicaState state() {
        return backend.state();
    }

    /** Returns the index of the last applied entry; only on the group's loop. */
    public long appliedIndex() {
        return backend.runner().appliedIndex();
    }

    /** Returns the log time of the last applied entry; only on the group's loop. */
    public long logMillis() {
        return backend.runner().logMillis();
    }

    public ApplyListeners listeners() {
        return backend.runner().listeners();
    }

    /** Tells the listeners of a leader the index that it has reached, which entries without commands also advance. */
    public void reportApplied() {
        if (isLeader()) {
            long index = raft.status().appliedIndex();
            backend.applied().execute(() -> {
                if (backend.runner().reportApplied(0) < index) {
                    // The status may run ahead of the entries in the queue. A read barrier does not.
                    raft.readIndex(new RaftGroup.ReadDone() {
                        @Override
                        public void ready(long committed) {
                            backend.applied().execute(() -> backend.runner().reportApplied(committed));
                        }

                        @Override
                        public void failed(RaftFailure failure) {
                            // The next call tries again.
                        }
                    });
                }
            });
        }
    }

    public void pauseCommits(boolean paused) {
        loop().execute(() -> backend.locks().commitsWait(paused));
    }

    public RaftGroup raft() {
        return raft;
    }

    public SavedState saved() {
        return saved;
    }

    public GroupTimes times() {
        return backend.runner().times;
    }

    /** Callers may still hold a replica whose group has been removed, and whose memory is freed. */
    private boolean canReadState() {
        return loop().inEventLoop() && !machine.isClosed();
    }

    /** Returns the statistics. They are current on the group's loop, and up to 100 ms old on other threads. */
    public GroupStats stats() {
        return canReadState() ? GroupStats.of(backend.runner()) : stats;
    }

    /** Returns the bytes used by keys, values and tables. Slightly stale off the group's loop. */
    public long usedBytes() {
        return canReadState() ? state().usedBytes() : stats.usedBytes();
    }

    /** Returns {@link #usedBytes} as of the latest statistics, which is cheaper. */
    public long publishedUsedBytes() {
        return stats.usedBytes();
    }

    /** Returns {@link #usedBytes} without the memory that is about to be freed. */
    public long neededBytes() {
        if (canReadState()) {
            return state().usedBytes() - backend.keyspace().leavingBytes();
        }
        GroupStats seen = stats;
        return seen.usedBytes() - seen.leavingBytes();
    }

    /** Returns the bytes of one database. Slightly stale off the group's loop. */
    public long databaseBytes(int database) {
        return canReadState()
                ? backend.keyspace().database(database).usedBytes()
                : stats.keys(database).bytes();
    }

    /** Returns the heap that the replicated state takes. Slightly stale unless {@code exactly} is set on the loop. */
    public long heapBytes(boolean exactly) {
        return exactly && canReadState() ? state().heapBytes() : stats.heapBytes();
    }

    /** Called when the time of the cluster has stepped, or is behind the log time. */
    public void clockChanged() {
        backend.applied().execute(backend::clockChanged);
    }

    /** Called when the eviction settings may have changed. */
    public void evictionChanged() {
        loop().execute(backend::evictionChanged);
    }

    /** Sets whether expired keys are removed from memory without being accessed. No reply depends on this. */
    public void expiry(Expiry when) {
        try {
            loop().execute(() -> backend.housekeeping().expiry(when));
        } catch (RejectedExecutionException _) {
            // The process is stopping, so no more keys are removed.
        }
    }

    private void publish() {
        if (machine.isClosed()) {
            return;
        }
        stats = GroupStats.of(backend.runner());
        if (heldVersion != stats.slotsVersion()) {
            heldVersion = stats.slotsVersion();
            held = state().slots().held();
        }
        census.changed();
        boolean waited = waitsForSnapshot;
        waitsForSnapshot = backend.context().isShortOfMemory();
        if (waitsForSnapshot && !waited) {
            LOG.warn("group {}: writes wait for a snapshot that retains too much memory", backend.name());
        }
        publishMetadata();
    }

    private ClusterMetadata publishMetadata() {
        if (!cluster.equals(state().cluster())) {
            cluster = state().cluster();
            metadataWatchers.forEach(watcher -> watcher.accept(cluster));
        }
        return cluster;
    }

    /** Calls the watcher on the group's loop: immediately, and at most 100 ms after each change. */
    public void watchMetadata(Consumer<ClusterMetadata> watcher) {
        loop().execute(() -> {
            publish();
            metadataWatchers.add(watcher);
            watcher.accept(cluster);
        });
    }

    /** Reads the cluster metadata linearizably. Afterwards, {@link #cluster} and the watchers are at least as new. */
    public CompletableFuture<ClusterMetadata> newestMetadata() {
        return newest(_ -> publishMetadata());
    }

    /** Returns the cluster metadata, which only the metadata group has. The value may be 100 ms old. */
    public ClusterMetadata cluster() {
        return cluster;
    }

    /** Runs a linearizable read of the state. */
    public <T> CompletableFuture<T> newest(Function<ReplicaState, T> read) {
        CompletableFuture<T> answer = new CompletableFuture<>();
        var _ = readBarrier().whenComplete((_, failure) -> {
            if (failure == null) {
                inspect(read, answer);
            } else {
                answer.completeExceptionally(failure);
            }
        });
        return answer;
    }

    /** Returns a commit index that covers every acknowledged write. */
    public CompletableFuture<Long> commitIndex() {
        return readBarrier().thenApply(index -> Math.max(index, raft.handedIndex()));
    }

    /** Like {@link #newest}, but the read gets the index of the state, including Raft's own entries. */
    public <T> CompletableFuture<T> atNewestIndex(LongFunction<T> read) {
        return readBarrier()
                .thenApply(_ -> raft.handedIndex())
                .thenCompose(handed -> between(_ -> read.apply(Math.max(handed, appliedIndex()))));
    }

    private CompletableFuture<Long> readBarrier() {
        CompletableFuture<Long> answer = new CompletableFuture<>();
        raft.readIndex(new RaftGroup.ReadDone() {
            @Override
            public void ready(long index) {
                answer.complete(index);
            }

            @Override
            public void failed(RaftFailure failure) {
                answer.completeExceptionally(
                        new IllegalStateException("group " + spec.id() + " is unavailable: " + failure));
            }
        });
        return answer;
    }

    /** Reads the local state between two entries. */
    public <T> CompletableFuture<T> between(Function<ReplicaState, T> read) {
        CompletableFuture<T> answer = new CompletableFuture<>();
        inspect(read, answer);
        return answer;
    }

    private <T> void inspect(Function<ReplicaState, T> read, CompletableFuture<T> answer) {
        backend.applied().execute(() -> {
            try {
                T result = read.apply(state());
                backend.keyspace().tier().settle(0);
                answer.complete(result);
            } catch (RuntimeException | IOError bug) {
                answer.completeExceptionally(bug);
            }
        });
    }

    /** Returns whether committed entries have long been waiting to be applied, as after a restart. */
    public boolean isBehind() {
        return machine.isBehind();
    }

    /** Returns whether it builds the search indexes again, as after a restart. */
    public boolean isRebuilding() {
        return machine.isRebuilding();
    }

    /** Returns whether writes wait until a snapshot releases its memory. Slightly stale. */
    public boolean waitsForSnapshot() {
        return waitsForSnapshot;
    }

    /** Returns the client load on this replica. */
    public GroupLoad load() {
        return load;
    }

    /** Returns the number of changes to the group's slots. Slightly stale. */
    public int slotsVersion() {
        return stats.slotsVersion();
    }

    /** Returns the slots that the group owns. Slightly stale; the caller must not modify the set. */
    public BitSet heldSlots() {
        return held;
    }

    /** Calls the listener on the group's loop: immediately, and whenever slots have arrived. */
    public void onSlots(SlotStates.Listener listener) {
        loop().execute(() -> {
            slotsListener = listener;
            listener.arrived(state().slots());
        });
    }

    /**
     * Transfers leadership to another member. Writes are paused first, so that none ends with an unknown outcome.
     *
     * @param raftAddress the address of the new leader
     * @return true once another member leads; false or a failure if this one remains leader or a transfer is already in
     *     progress
     */
    public CompletableFuture<Boolean> transferLeadership(String raftAddress) {
        if (!transferringLeadership.compareAndSet(false, true)) {
            return CompletableFuture.completedFuture(false);
        }
        // The successor could commit nothing until the leases have expired, so writes continue here until then.
        return raft.localReads()
                .suspendLeases()
                .thenCompose(_ -> pauseWrites().orTimeout(QUIET_MAX_MILLIS, TimeUnit.MILLISECONDS))
                .thenCompose(done -> raft.transferLeadership(raftAddress))
                .whenCompleteAsync(
                        (moved, failure) -> {
                            backend.release();
                            raft.localReads().resumeLeases();
                            transferringLeadership.set(false);
                        },
                        loop());
    }

    /** Returns the Raft address of the live, eligible member with the longest log, or null if there is none. */
    public @Nullable String successor(Predicate<String> may) {
        return raft.status().followers().stream()
                .filter(follower -> follower.alive() && may.test(follower.peer()))
                .max(Comparator.comparingLong(GroupStatus.Follower::matchIndex))
                .map(GroupStatus.Follower::peer)
                .orElse(null);
    }

    /** Queues new writes. The future completes when the outcome of all earlier writes is known. */
    public CompletableFuture<Void> pauseWrites() {
        CompletableFuture<Void> quiet = new CompletableFuture<>();
        loop().execute(() -> backend.quiesce(quiet));
        return quiet;
    }

    /** Ends {@link #pauseWrites}. */
    public void resumeWrites() {
        loop().execute(backend::release);
    }

    // -- the disk tier --------------------------------------------------------------------------------------------

    /** Returns the memory that the values in the disk tier would take. Slightly stale off the group's loop. */
    public long coldBytes() {
        return canReadState() ? backend.keyspace().coldBytes() : stats.tier().bytes();
    }

    public boolean hasOpenView() {
        return views.isOpen();
    }

    /** Returns whether the memory of this replica is full of data that cannot move to the disk tier. */
    public boolean isTierExhausted() {
        GroupTier tier = backend.tier();
        return tier != null && tier.placement().isExhausted();
    }

    /** Returns the number of writes that have waited until values had moved to the disk tier. */
    public long delayedWrites() {
        GroupTier tier = backend.tier();
        return tier != null ? tier.gate().delayedWrites() : 0;
    }

    /** Called regularly while the node has a disk tier, because the other groups also change its memory. */
    public void checkTier() {
        loop().execute(backend.context().background::wake);
    }

    /** Returns some of the keys that clients have read since the last call. */
    public CompletableFuture<List<KeyName>> takeHotKeys() {
        GroupTier tier = backend.tier();
        return onLoop(() -> tier != null ? tier.gate().sample().take() : List.of());
    }

    /** Keeps the values of keys in memory that the leader's clients read. */
    public void warm(List<KeyName> keys) {
        GroupTier tier = backend.tier();
        if (tier != null && !keys.isEmpty() && !isBehind()) {
            backend.applied().execute(() -> {
                ReadSamples.touch(backend.context(), keys);
                tier.placement().warming().load(keys);
            });
        }
    }

    /** Returns some of the keys that this replica has read as a follower since the last call, if keys are evicted. */
    public CompletableFuture<List<KeyName>> takeFollowerReads() {
        GroupContext group = backend.context();
        return group.environment.eviction().evicts()
                ? onLoop(group.followerReads::take)
                : CompletableFuture.completedFuture(List.of());
    }

    /** Counts the reads that a follower has served, for the choice of the keys to evict. */
    public void countReads(List<KeyName> keys) {
        backend.applied().execute(() -> ReadSamples.touch(backend.context(), keys));
    }

    /** Refuses the writes that need memory for a second, because a member has none for more keys. */
    public void memberIsFull(String name) {
        loop().execute(() -> backend.eviction().memberIsFull(name));
    }

    // -- snapshots ------------------------------------------------------------------------------------------------

    /** Takes a snapshot and compacts the log, or joins the snapshot in progress. */
    public CompletableFuture<Void> save() {
        return saved.joinOrStart(() -> raft.snapshot());
    }

    /** Replaces the log by a snapshot, which removes deleted values from the disk. Follows a snapshot in progress. */
    public CompletableFuture<Void> rewriteLog() {
        return saved.startNext(() -> raft.rewriteLog());
    }

    private void saveQuietly() {
        if (raft == null) {
            machine.snapshotFailed(); // A sole member starts its replay before the log is connected.
            return;
        }
        CompletableFuture<Void> unused = save().whenComplete((done, failure) -> {
            if (failure != null) {
                LOG.warn("group {}: snapshot failed: {}", backend.name(), failure.toString());
                loop().execute(machine::snapshotFailed);
            }
        });
    }

    /** Called when this node's settings have changed. */
    public void shareSettings() {
        loop().execute(backend::shareSettings);
    }

    /** Implements CONFIG RESETSTAT. */
    public void resetCounts() {
        loop().execute(() -> {
            backend.runner().resetCounts();
            backend.housekeeping().changed();
        });
    }

    // -- inspecting the data --------------------------------------------------------------------------------------

    /** Waits until this replica is the leader. Useful only in a single-member group. */
    public void awaitLeadership() {
        leading.join();
    }

    /** Computes a digest of all live keys and values at the applied index. Fails while another view is open. */
    public CompletableFuture<Digest> digest() {
        CompletableFuture<Digest> result = new CompletableFuture<>();
        loop().execute(() -> {
            if (!tryOpenView(result)) {
                return;
            }
            long index = backend.runner().appliedIndex();
            StateSnapshot view = state().snapshot();
            background.execute(() -> digest(view, index, result));
        });
        return result;
    }

    /** Fails the result if no view can be opened now. */
    private boolean tryOpenView(CompletableFuture<?> result) {
        if (machine.isClosed()) {
            result.completeExceptionally(new IllegalStateException("the replica of group " + id() + " is closed"));
        } else if (backend.scripts().isRunning() || !views.tryOpen()) {
            result.completeExceptionally(new IllegalStateException("a script or a snapshot is in progress: try again"));
        } else {
            return true;
        }
        return false;
    }

    private void digest(StateSnapshot view, long index, CompletableFuture<Digest> result) {
        try {
            result.complete(new Digest(index, view.digest().toString()));
        } catch (RuntimeException | IOError e) {
            result.completeExceptionally(e);
        } finally {
            machine.release(view);
        }
    }

    /**
     * Opens a view of the data between two entries. Fails while another view is open; the caller should retry.
     *
     * @param moment runs on the group's loop, atomically with the creation of the view
     */
    public CompletableFuture<View> view(Runnable moment) {
        CompletableFuture<View> result = new CompletableFuture<>();
        loop().execute(() -> {
            if (!tryOpenView(result)) {
                return;
            }
            StateSnapshot data = state().snapshot();
            moment.run();
            BooleanSupplier urgent = backend.context().environment::holdsTooMuch;
            result.complete(new View(spec.id(), data, state().usedBytes(), urgent, () -> machine.release(data)));
        });
        return result;
    }

    /**
     * A point-in-time view of the data. One thread reads and closes it.
     *
     * @param usedBytes the size of the data in memory
     * @param urgent see {@link Pace}
     * @param end releases the view
     */
    public record View(int group, StateSnapshot state, long usedBytes, BooleanSupplier urgent, Runnable end)
            implements AutoCloseable {
        @Override
        public void close() {
            end.run();
        }
    }

    /** @param index the applied index at which {@code hex} was computed */
    public record Digest(long index, String hex) {}

    /** Returns the available statistics on memory use by key, or null if this replica is not the leader. */
    public CompletableFuture<@Nullable KeyCounts> keyCounts() {
        return onLoop(census::counts);
    }

    /** Returns the result of the last complete key scan, or null if there is none or this replica is not the leader. */
    public @Nullable KeyCounts lastKeyCounts() {
        return census.lastCounts();
    }

    /** Returns the number of keys of a slot in database 0. */
    public CompletableFuture<Long> countKeysInSlot(int slot) {
        return onLoop(
                () -> machine.isClosed() ? 0L : backend.keyspace().database(0).sizeOfSlot(slot));
    }

    /** Stores the number of keys in database 0 for each of some slots. */
    public CompletableFuture<int[]> countKeys(IntPredicate slots, int[] bySlot) {
        return onLoop(() -> {
            IntStream.range(0, machine.isClosed() ? 0 : bySlot.length)
                    .filter(slots)
                    .forEach(slot ->
                            bySlot[slot] = backend.keyspace().database(0).sizeOfSlot(slot));
            return bySlot;
        });
    }

    /** Returns at most {@code count} keys of a slot in database 0. */
    public CompletableFuture<List<byte[]>> keysInSlot(int slot, int count) {
        return onLoop(() -> {
            List<byte[]> keys = new ArrayList<>();
            if (machine.isClosed()) {
                return keys;
            }
            var database = backend.keyspace().database(0);
            database.scanSlot(slot, count, ref -> {
                if (keys.size() < count) {
                    keys.add(database.key(ref));
                }
            });
            return keys;
        });
    }

    private <T extends @Nullable Object> CompletableFuture<T> onLoop(Supplier<T> work) {
        if (loop().inEventLoop()) {
            return CompletableFuture.completedFuture(work.get());
        }
        return CompletableFuture.supplyAsync(work, loop());
    }

    /** Closes a replica whose group was removed. Pending requests are refused, so that they are routed again. */
    public void end() {
        loop().submit(backend::leaderStop).syncUninterruptibly();
        close();
    }

    @Override
    public void close() {
        loop().submit(() -> {
                    census.close();
                    backend.close();
                })
                .syncUninterruptibly();
        raft.close();
        loop().submit(machine::close).syncUninterruptibly();
    }

    /** Returns the name of a group in Raft messages and in the data directory. */
    public static String name(int group) {
        return "g" + group;
    }
}
