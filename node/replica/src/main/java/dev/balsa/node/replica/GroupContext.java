package dev.balsa.node.replica;

import dev.balsa.proto.log.MemoryBudget;
import dev.balsa.proto.resp.Args;
import dev.balsa.proxy.backend.HeapLimits;
import dev.balsa.proxy.backend.Request;
import dev.balsa.raft.RaftGroup;
import io.netty.channel.EventLoop;
import java.io.IOException;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The role of a replica, and the services that all parts of its {@link SlotGroup} share. Owned by the group's loop. */
final class GroupContext {
    private static final long RETRY_MILLIS = 100;

    enum Role {
        FOLLOWER,
        LEADER,
        CLOSED
    }

    final String name;
    final SlotGroupConfig config;
    final EventLoop loop;
    final GroupEnvironment environment;
    final EntryRunner runner;
    final LogClock clock;
    final SeedSequence seeds;
    final Batch.Pool batches = new Batch.Pool();
    final UnappliedWrites unapplied = new UnappliedWrites();
    final ReadSamples followerReads = new ReadSamples();
    final ApplyQueue applied;
    final Refusals refusals;
    final ScriptWatch scripts;
    final WorkScheduler background;
    final @Nullable DiskTier tier;

    /** Null until the log has been opened. Other threads read it to learn the leadership. */
    volatile @Nullable RaftGroup raft;

    /** Whether searches would wait for this replica, but not for the others. Other threads read it. */
    volatile boolean rebuildsIndexes;

    private Role role = Role.FOLLOWER;
    private boolean failed;
    private volatile Consumer<Throwable> onFailure = _ -> {};

    GroupContext(
            String name,
            SlotGroupConfig config,
            EventLoop loop,
            GroupEnvironment environment,
            EntryRunner runner,
            long seed) {
        this.name = name;
        this.config = config;
        this.loop = loop;
        this.environment = environment;
        this.runner = runner;
        tier = environment.tier();
        clock = new LogClock(environment.wallMillis(), runner::nanos);
        seeds = new SeedSequence(seed);
        applied = new ApplyQueue(loop, config.applyQueueMaxBytes(), environment::nanos);
        refusals = new Refusals(environment);
        scripts = new ScriptWatch(new ScriptNesting(name, loop), environment, clock, seeds, applied);
        background = new WorkScheduler(this);
    }

    void become(Role next) {
        role = role == Role.CLOSED ? role : next;
    }

    boolean leads() {
        return role == Role.LEADER;
    }

    boolean isOpen() {
        return raft != null && role != Role.CLOSED;
    }

    boolean isClosed() {
        return role == Role.CLOSED;
    }

    boolean hasFailed() {
        return failed;
    }

    /** Sets what terminates the process when this replica cannot continue. */
    void onFailure(Consumer<Throwable> listener) {
        onFailure = listener;
    }

    /** Called on any thread when a value cannot be read. Work that it has interrupted on the loop is never resumed. */
    void tierFailed(IOException cause) {
        if (loop.inEventLoop()) {
            failed = true;
            become(Role.CLOSED);
            background.close();
        }
        onFailure.accept(new IOException("group " + name + " stops, and a restart rebuilds its disk tier", cause));
    }

    RaftGroup log() {
        return Objects.requireNonNull(raft, "the group is not open");
    }

    /**
     * Returns the budget of a read or an entry. It shares half of the free memory with the entries before it. The heap
     * budget shrinks by what the writes that were admitted before the heap became full have added.
     */
    MemoryBudget budget(int entriesInFlight) {
        long free = Math.min(environment.freeMemoryBytes(), runner.keyspace().freeBytes());
        return new MemoryBudget(
                Math.max(MemoryBudget.UNIT_BYTES, free / 2 / (1 + entriesInFlight)),
                Math.max(MemoryBudget.UNIT_BYTES, HeapLimits.WORKING_BYTES - Math.max(0, environment.overHeapBytes())));
    }

    /** Returns whether an open snapshot of this group retains so much that the data must not grow until it closes. */
    boolean isShortOfMemory() {
        return runner.keyspace().snapshotOpen()
                && runner.keyspace().leavingBytes() > MemoryBudget.UNIT_BYTES
                && environment.holdsTooMuch();
    }

    void refuseNotLeader(Request request, Args args) {
        refusals.notLeader(request, args, log().leadership().leader());
    }

    /** Retries a proposal of the leader itself, which a busy or full log has refused, if this replica still leads. */
    void retry(Runnable proposal) {
        if (leads()) {
            var _ = loop.schedule(
                    () -> applied.execute(() -> {
                        if (leads()) {
                            proposal.run();
                        }
                    }),
                    RETRY_MILLIS,
                    TimeUnit.MILLISECONDS);
        }
    }
}
