package dev.balsa.node.replica;

import dev.balsa.node.engine.Expiry;
import dev.balsa.node.replica.keystats.HeapShare;
import dev.balsa.node.replica.keystats.KeyCensus;
import dev.balsa.node.replica.keystats.KeyCounts;
import dev.balsa.node.state.ReplicaState;
import dev.balsa.node.state.SlotStates;
import dev.balsa.node.state.StateSnapshot;
import dev.balsa.node.state.metadata.ClusterMetadata;
import dev.balsa.node.state.metadata.SharedMap;
import dev.balsa.node.state.metadata.SharedUsers;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.raft.GroupStatus;
import dev.balsa.raft.RaftConfig;
import dev.balsa.raft.RaftFailure;
import dev.balsa.raft.RaftGroup;
import dev.balsa.raft.RaftHost;
import io.netty.channel.EventLoop;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One slot group in this process from start to close: its replica, its log, its snapshots, and what other threads may
 * ask of it. Thread-safe: everything that touches the data goes to the group's loop.
 */
public final class HostedGroup implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(HostedGroup.class);

    /**
     * Entries in flight take milliseconds; if they do not, a disk or a network stands still, and this is no time to
     * move.
     */
    private static final long QUIET_MAX_MILLIS = 500;

    private final ClusterMap.Group spec;
    private final SlotGroup slots;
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
    private volatile Consumer<SharedUsers> usersListener = users -> {};
    private SharedUsers heardUsers = SharedUsers.NONE;
    private volatile Consumer<SharedMap> mapListener = map -> {};
    private SharedMap heardMap = SharedMap.NONE;
    private SlotStates.Listener slotsListener = slots -> {};
    private int heldVersion;
    private volatile BitSet held;
    private volatile ClusterMetadata cluster = ClusterMetadata.NONE;

    /**
     * What groups of a process share.
     *
     * @param background one thread that writes snapshots and computes digests
     * @param leaders hears who leads
     * @param onFailure ends the process
     */
    public record Surroundings(
            GroupEnvironment environment,
            CommandObserver observer,
            ExecutorService background,
            LeaderListener leaders,
            Consumer<Throwable> onFailure) {}

    /** Hears who leads a group. Thread-safe. */
    @FunctionalInterface
    public interface LeaderListener {
        /** @param raftAddress empty: nobody is known to */
        void onLeader(int group, long term, String raftAddress);
    }

    /** Starts a replica: reads its snapshot and log, and takes part from then on. Blocks until it has read them. */
    @SuppressWarnings("NullAway.Init")
    public HostedGroup(
            ClusterMap.Group spec, SlotGroupConfig config, EventLoop loop, Surroundings shared, RaftHost host, RaftConfig raftConfig, long seed) {
        this.spec = spec;
        this.held = spec.slotSet();
        this.background = shared.background();
        ReplicaState empty = newState(config);
        ScriptReach reach = new ScriptReach(spec.slots(), shared.environment().messages());
        this.load = new GroupLoad(loop, shared.observer());
        EntryRunner runner = new EntryRunner(empty, new LongReplies(loop), load, System::nanoTime, reach);
        this.slots = new SlotGroup(raftConfig.group(), config, loop, shared.environment(), runner, seed);
        this.stats = GroupStats.of(runner);
        slots.onChange(this::publish);
        this.machine = new SlotGroupStateMachine(
                slots,
                config,
                new SlotGroupStateMachine.Parts(
                        () -> newState(config),
                        background,
                        new SnapshotTrigger(config.snapshotLogBytes(), this::saveQuietly),
                        views,
                        saved,
                        (term, address) -> {
                            if (address.equals(raftConfig.self())) {
                                leading.complete(null);
                            }
                            shared.leaders().onLeader(spec.id(), term, address);
                        },
                        raftConfig.self(),
                        shared.onFailure()));
        this.census = new KeyCensus(loop, slots::keyspace, slots::leads, () -> !slots.scripts().isRunning());
        this.raft = host.start(raftConfig.withTimes(runner.times), machine);
        loop.execute(() -> slots.open(raft));
    }

    private ReplicaState newState(SlotGroupConfig config) {
        ReplicaState made = new ReplicaState(config.databases(), config.arenaMaxBytes());
        made.slots().listener(now -> {
            if (made == slots.state()) {
                slotsListener.arrived(now);
            }
        });
        return made;
    }

    public ClusterMap.Group spec() {
        return spec;
    }

    /** The backend for commands. */
    public SlotGroup slots() {
        return slots;
    }

    public RaftGroup raft() {
        return raft;
    }

    public SavedState saved() {
        return saved;
    }

    public GroupTimes times() {
        return slots.runner().times;
    }

    /** Figures of the data: as of now on the group's own loop, up to a tenth of a second old elsewhere. */
    public GroupStats stats() {
        return slots.loop().inEventLoop() ? GroupStats.of(slots.runner()) : stats;
    }

    /** Bytes of keys, values and tables; a little behind on other threads than the group's loop. */
    public long usedBytes() {
        return slots.loop().inEventLoop() ? slots.state().usedBytes() : stats.usedBytes();
    }

    /** Those of {@link #usedBytes} that are not about to be given back. */
    public long neededBytes() {
        if (slots.loop().inEventLoop()) {
            return slots.state().usedBytes() - slots.keyspace().leavingBytes();
        }
        GroupStats seen = stats;
        return seen.usedBytes() - seen.leavingBytes();
    }

    /** What its tables count for in their {@link HeapShare}; unless {@code exactly} is possible, a little behind. */
    public long heapBytes(boolean exactly) {
        return exactly && slots.loop().inEventLoop() ? HeapShare.neededBy(slots.keyspace()) : stats.heapBytes();
    }

    /** The policy of eviction may have changed. */
    public void evictionChanged() {
        slots.loop().execute(slots::evictionChanged);
    }

    /** Whether dead keys are removed from memory without being touched; no reply depends on it. */
    public void expiry(Expiry when) {
        slots.loop().execute(() -> slots.expiry(when));
    }

    private void publish() {
        stats = GroupStats.of(slots.runner());
        if (heldVersion != stats.slotsVersion()) {
            heldVersion = stats.slotsVersion();
            held = slots.state().slots().held();
        }
        census.changed();
        cluster = slots.state().cluster();
        SharedUsers users = slots.state().cluster().users();
        if (users.version() > heardUsers.version()) {
            heardUsers = users;
            usersListener.accept(users);
        }
        SharedMap map = slots.state().cluster().map();
        if (map.epoch() > heardMap.epoch()) {
            heardMap = map;
            mapListener.accept(map);
        }
    }

    /**
     * Hears on the group's loop, at most a tenth of a second late, that the users in this group's state have changed;
     * at once of those that are there.
     */
    public void onUsers(Consumer<SharedUsers> listener) {
        slots.loop().execute(() -> {
            usersListener = listener;
            heardUsers = SharedUsers.NONE;
            publish();
        });
    }

    /** What the first group keeps for the cluster; a little behind. */
    public ClusterMetadata cluster() {
        return cluster;
    }

    /** The cluster map after everything that is committed by now. */
    public CompletableFuture<SharedMap> newestMap() {
        return newest(state -> state.cluster().map());
    }

    /** A look at the data after everything that is committed by now. */
    public <T> CompletableFuture<T> newest(Function<ReplicaState, T> look) {
        CompletableFuture<T> answer = new CompletableFuture<>();
        raft.readIndex(new RaftGroup.ReadDone() {
            @Override
            public void ready(long index) {
                inspect(look, answer);
            }

            @Override
            public void failed(RaftFailure failure) {
                answer.completeExceptionally(
                        new IllegalStateException("group " + spec.id() + " does not answer: " + failure));
            }
        });
        return answer;
    }

    /** A look at the data as they are here, between two entries. */
    public <T> CompletableFuture<T> between(Function<ReplicaState, T> look) {
        CompletableFuture<T> answer = new CompletableFuture<>();
        inspect(look, answer);
        return answer;
    }

    private <T> void inspect(Function<ReplicaState, T> look, CompletableFuture<T> answer) {
        slots.applied().execute(() -> {
            try {
                answer.complete(look.apply(slots.state()));
            } catch (RuntimeException bug) {
                answer.completeExceptionally(bug);
            }
        });
    }

    /** Whether what is committed has long been waiting to be applied, as after a start. */
    public boolean isBehind() {
        return machine.isBehind();
    }

    /** What its clients have it do. */
    public GroupLoad load() {
        return load;
    }

    /** Counts the changes of its slots; 0: there was none. A little behind. */
    public int slotsVersion() {
        return stats.slotsVersion();
    }

    /** The slots that the group has, a little behind; not to be changed. */
    public BitSet heldSlots() {
        return held;
    }

    /** Hears on the group's loop which slots it has, as soon as some have come. */
    public void onSlots(SlotStates.Listener listener) {
        slots.loop().execute(() -> {
            slotsListener = listener;
            listener.arrived(slots.state().slots());
        });
    }

    /** As {@link #onUsers}, of the cluster map. */
    public void onMap(Consumer<SharedMap> listener) {
        slots.loop().execute(() -> {
            mapListener = listener;
            heardMap = SharedMap.NONE;
            publish();
        });
    }

    /**
     * Hands leadership to another member, between two entries: writes wait meanwhile, and none of them loses its
     * outcome.
     *
     * @param raftAddress of the member
     * @return true when another leads; false or a failure when this one goes on, also while it is being handed over
     *     already
     */
    public CompletableFuture<Boolean> transferLeadership(String raftAddress) {
        if (!transferringLeadership.compareAndSet(false, true)) {
            return CompletableFuture.completedFuture(false);
        }
        return pauseWrites().orTimeout(QUIET_MAX_MILLIS, TimeUnit.MILLISECONDS)
                .thenCompose(done -> raft.transferLeadership(raftAddress))
                .whenCompleteAsync((moved, failure) -> {
                    slots.release();
                    transferringLeadership.set(false);
                }, slots.loop());
    }

    /**
     * Raft address of the member to hand over to: of those who may lead and are alive the one that has most of the log;
     * null: there is none.
     */
    public @Nullable String successor(Predicate<String> may) {
        return raft.status().followers().stream()
                .filter(follower -> follower.alive() && may.test(follower.peer()))
                .max(Comparator.comparingLong(GroupStatus.Follower::matchIndex))
                .map(GroupStatus.Follower::peer)
                .orElse(null);
    }

    /** Writes that come wait from now on. Completes when the outcome of all before is known. */
    public CompletableFuture<Void> pauseWrites() {
        CompletableFuture<Void> quiet = new CompletableFuture<>();
        slots.loop().execute(() -> slots.quiesce(quiet));
        return quiet;
    }

    /** Ends {@link #pauseWrites}. */
    public void resumeWrites() {
        slots.loop().execute(slots::release);
    }

    // -- snapshots ------------------------------------------------------------------------------------------------

    /** Takes a snapshot and compacts the log; joins the one being written if there is one. */
    public CompletableFuture<Void> save() {
        return saved.joinOrStart(() -> raft.snapshot());
    }

    private void saveQuietly() {
        CompletableFuture<Void> unused = save().whenComplete((done, failure) -> {
            if (failure != null) {
                LOG.warn("group {}: snapshot failed: {}", slots.name(), failure.toString());
                slots.loop().execute(machine::snapshotFailed);
            }
        });
    }

    /** This node's settings have changed. */
    public void shareSettings() {
        slots.loop().execute(slots::shareSettings);
    }

    /** CONFIG RESETSTAT. */
    public void resetCounts() {
        slots.loop().execute(slots::resetCounts);
    }

    // -- looking at the data --------------------------------------------------------------------------------------

    /** Waits until this replica leads: only sensible in a group of one. */
    public void awaitLeadership() {
        leading.join();
    }

    /**
     * A digest of all live keys and values, and the index that it is the state after. Fails while another view is being
     * read.
     */
    public CompletableFuture<Digest> digest() {
        CompletableFuture<Digest> result = new CompletableFuture<>();
        slots.loop().execute(() -> {
            if (slots.scripts().isRunning() || !views.tryOpen()) {
                result.completeExceptionally(new IllegalStateException("a script runs, or a snapshot is being written: try again"));
                return;
            }
            long index = slots.runner().appliedIndex();
            StateSnapshot view = slots.state().snapshot();
            background.execute(() -> digest(view, index, result));
        });
        return result;
    }

    private void digest(StateSnapshot view, long index, CompletableFuture<Digest> result) {
        try {
            result.complete(new Digest(index, view.digest().toString()));
        } catch (RuntimeException e) {
            result.completeExceptionally(e);
        } finally {
            slots.loop().execute(() -> {
                view.close();
                views.closed();
            });
        }
    }

    /**
     * A view of the data between two entries. Fails while another view is being read: try again.
     *
     * @param moment runs on the group's loop at the same moment
     */
    public CompletableFuture<View> view(Runnable moment) {
        CompletableFuture<View> result = new CompletableFuture<>();
        slots.loop().execute(() -> {
            if (slots.scripts().isRunning() || !views.tryOpen()) {
                result.completeExceptionally(
                        new IllegalStateException("a script runs, or a snapshot is being written"));
                return;
            }
            StateSnapshot data = slots.state().snapshot();
            moment.run();
            result.complete(new View(spec.id(), data, slots.state().usedBytes(), () -> slots.loop().execute(() -> {
                data.close();
                views.closed();
            })));
        });
        return result;
    }

    /**
     * Read by one thread, which closes it.
     *
     * @param usedBytes that the data take in memory
     * @param end gives it back
     */
    public record View(int group, StateSnapshot state, long usedBytes, Runnable end) implements AutoCloseable {
        @Override
        public void close() {
            end.run();
        }
    }

    /** @param index the applied index that {@code hex} is the state after */
    public record Digest(long index, String hex) {}

    /** Which keys take the memory, as far as that is known; null where the group is not led. */
    public CompletableFuture<@Nullable KeyCounts> keyCounts() {
        return onLoop(census::counts);
    }

    /** What was known when all keys were counted last; null: never, or the group is not led here. */
    public @Nullable KeyCounts lastKeyCounts() {
        return census.lastCounts();
    }

    /** Number of keys of a slot in database 0. */
    public CompletableFuture<Long> countKeysInSlot(int slot) {
        return onLoop(() -> (long) slots.keyspace().database(0).sizeOfSlot(slot));
    }

    /** At most {@code count} keys of a slot in database 0. */
    public CompletableFuture<List<byte[]>> keysInSlot(int slot, int count) {
        return onLoop(() -> {
            List<byte[]> keys = new ArrayList<>();
            var database = slots.keyspace().database(0);
            database.scanSlot(slot, count, ref -> {
                if (keys.size() < count) {
                    byte[] key = new byte[database.keyLength(ref)];
                    java.lang.foreign.MemorySegment.copy(
                            database.segment(), java.lang.foreign.ValueLayout.JAVA_BYTE, database.keyOffset(ref), key, 0, key.length);
                    keys.add(key);
                }
            });
            return keys;
        });
    }

    private <T extends @Nullable Object> CompletableFuture<T> onLoop(java.util.function.Supplier<T> work) {
        if (slots.loop().inEventLoop()) {
            return CompletableFuture.completedFuture(work.get());
        }
        return CompletableFuture.supplyAsync(work, slots.loop());
    }

    /** Closes a replica whose group has ended: who still waits for an answer asks another group. */
    public void end() {
        slots.loop().submit(slots::leaderStop).syncUninterruptibly();
        close();
    }

    @Override
    public void close() {
        slots.loop().submit(() -> {
            census.close();
            slots.close();
        }).syncUninterruptibly();
        raft.close();
        slots.loop().submit(machine::close).syncUninterruptibly();
    }
}
