package dev.balsa.chaos.replica;

import dev.balsa.node.engine.DataDigest;
import dev.balsa.node.engine.value.EncodingLimits;
import dev.balsa.node.replica.EvictionSettings;
import dev.balsa.node.replica.GroupEnvironment;
import dev.balsa.node.replica.Replica;
import dev.balsa.node.replica.SlotGroup;
import dev.balsa.node.replica.SlotGroupConfig;
import dev.balsa.node.replica.SlotGroupStateMachine;
import dev.balsa.node.state.StateSnapshot;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.raft.RaftGroup;
import dev.balsa.raft.StateMachine;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayDeque;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** The production slot group on an event loop whose clock is advanced manually. Owned by the simulation's thread. */
final class SimulatedReplica {
    private static final long ARENA_BYTES = 1 << 24;

    private final EmbeddedChannel channel = new EmbeddedChannel();
    private final Replica replica;
    private final ArrayDeque<Runnable> afterEntries = new ArrayDeque<>();
    private boolean up = true;

    /** @param wallMillis this replica's clock, which may be offset but runs at the same rate as the others */
    SimulatedReplica(ClusterMap.Group row, LongSupplier wallMillis, LongSupplier nanos, long seed,
            ExecutorService background) {
        channel.freezeTime();
        SlotGroupConfig config = new SlotGroupConfig(
                1, ARENA_BYTES, 1 << 16, 64, 1 << 16, 2, 1 << 20, 100, 1 << 20, () -> 1 << 30, 1 << 30, false);
        Replica.Surroundings shared = new Replica.Surroundings(new Surroundings(wallMillis, nanos), (_, _, _) -> {},
                background, (_, _, _) -> {}, cause -> {
                    throw new IllegalStateException("a replica failed", cause);
                });
        replica = new Replica(row, config, channel.eventLoop(), shared, "self", seed);
    }

    Replica replica() {
        return replica;
    }

    StateMachine machine() {
        return replica.machine();
    }

    SlotGroup group() {
        return replica.backend();
    }

    /** Connects the replica to its log. */
    void open(RaftGroup log) {
        replica.open(log);
        channel.runPendingTasks();
    }

    RaftGroup raft() {
        return replica.raft();
    }

    boolean isUp() {
        return up;
    }

    /** Stops all activity of the replica. */
    void crash() {
        up = false;
    }

    /** Runs a task once the entries that the log has delivered so far are applied. */
    void afterEntries(Runnable task) {
        afterEntries.add(task);
    }

    DataDigest digest() {
        try (StateSnapshot view = replica.state().snapshot()) {
            return view.digest();
        }
    }

    /** Advances the event loop by one millisecond and runs the tasks that are due. */
    void millisecond() {
        channel.advanceTimeBy(1, TimeUnit.MILLISECONDS);
        channel.runPendingTasks();
        channel.runScheduledPendingTasks();
        while (!afterEntries.isEmpty()) {
            afterEntries.remove().run();
        }
    }

    /** Releases the state of a replica whose process has ended. */
    void close() {
        ((SlotGroupStateMachine) replica.machine()).close();
    }

    private record Surroundings(LongSupplier wallMillis, LongSupplier clock) implements GroupEnvironment {
        @Override
        public long nanos() {
            return clock.getAsLong();
        }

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
