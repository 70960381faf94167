package dev.balsa.chaos.simulation;

import dev.balsa.node.engine.DataDigest;
import dev.balsa.node.engine.value.EncodingLimits;
import dev.balsa.node.replica.EntryRunner;
import dev.balsa.node.replica.EvictionSettings;
import dev.balsa.node.replica.GroupEnvironment;
import dev.balsa.node.replica.LongReplies;
import dev.balsa.node.replica.SavedState;
import dev.balsa.node.replica.SlotGroup;
import dev.balsa.node.replica.SlotGroupConfig;
import dev.balsa.node.replica.SlotGroupStateMachine;
import dev.balsa.node.replica.SnapshotTrigger;
import dev.balsa.node.state.ReplicaState;
import dev.balsa.node.state.StateSnapshot;
import dev.balsa.raft.RaftGroup;
import dev.balsa.raft.StateMachine;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** The product's slot group with a loop whose time stands still until it is told. Owned by the simulation's thread. */
final class SimulatedReplica {
    private static final long ARENA_BYTES = 1 << 24;

    private final EmbeddedChannel channel = new EmbeddedChannel();
    private final ReplicaState state = newState();
    private final SlotGroup group;
    private final SlotGroupStateMachine machine;
    private final ArrayDeque<Runnable> afterEntries = new ArrayDeque<>();
    private @Nullable RaftGroup raft;
    private boolean up = true;

    /** @param wallMillis this replica's clock, which may be wrong; its seconds are as long as the others' */
    SimulatedReplica(LongSupplier wallMillis, LongSupplier nanos, long seed, ExecutorService background) {
        channel.freezeTime();
        SlotGroupConfig config = new SlotGroupConfig(
                1, ARENA_BYTES, 1 << 16, 64, 1 << 16, 2, 1 << 20, 100, 1 << 20, () -> 1 << 30, 1 << 30, false);
        EntryRunner runner = new EntryRunner(
                state, new LongReplies(channel.eventLoop()), (request, args, took) -> {}, nanos);
        this.group = new SlotGroup("simulated", config, channel.eventLoop(), new Surroundings(wallMillis), runner, seed);
        this.machine = new SlotGroupStateMachine(group, config, new SlotGroupStateMachine.Parts(
                SimulatedReplica::newState, background, new SnapshotTrigger(config.snapshotLogBytes(), () -> {}),
                new SlotGroupStateMachine.Views(), new SavedState(), (term, address) -> {}, "self",
                cause -> {
                    throw new IllegalStateException("a replica failed", cause);
                }));
    }

    private static ReplicaState newState() {
        return new ReplicaState(1, ARENA_BYTES);
    }

    StateMachine machine() {
        return machine;
    }

    SlotGroup group() {
        return group;
    }

    /** Connects it to its log. */
    void open(RaftGroup log) {
        raft = log;
        group.open(log);
    }

    RaftGroup raft() {
        return Objects.requireNonNull(raft);
    }

    boolean isUp() {
        return up;
    }

    /** Nothing of it runs any more. */
    void crash() {
        up = false;
    }

    /** Runs something when what its log has delivered by now is applied. */
    void afterEntries(Runnable task) {
        afterEntries.add(task);
    }

    DataDigest digest() {
        try (StateSnapshot view = state.snapshot()) {
            return view.digest();
        }
    }

    /** Lets its loop do what is due a millisecond later. */
    void millisecond() {
        channel.advanceTimeBy(1, TimeUnit.MILLISECONDS);
        channel.runPendingTasks();
        channel.runScheduledPendingTasks();
        while (!afterEntries.isEmpty()) {
            afterEntries.remove().run();
        }
    }

    /** Its process is gone. */
    void close() {
        machine.close();
    }

    private record Surroundings(LongSupplier wallMillis) implements GroupEnvironment {
        @Override
        public String clusterAddress(@Nullable String raftAddress) {
            return raftAddress == null ? "" : raftAddress;
        }

        @Override
        public long overMemoryBytes() {
            return 0;
        }

        @Override
        public EvictionSettings eviction() {
            return EvictionSettings.DEFAULT;
        }

        @Override
        public EncodingLimits encodingLimits() {
            return EncodingLimits.DEFAULT;
        }
    }
}
