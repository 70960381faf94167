package dev.balsa.chaos.replica;

import dev.balsa.node.controller.MigrationPolicy;
import dev.balsa.node.engine.Keyspace;
import dev.balsa.node.replica.SlotGroup;
import dev.balsa.node.reshard.MoveLimits;
import dev.balsa.node.reshard.SlotMigration;
import dev.balsa.node.reshard.SlotSource;
import dev.balsa.node.state.ReplicaState;
import dev.balsa.node.state.SlotStates.Outgoing;
import dev.balsa.node.state.StateSnapshot;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.resp.RespReply;
import dev.balsa.raft.Leadership;
import dev.balsa.raft.RaftFailure;
import dev.balsa.raft.RaftGroup;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The production slot migration on a simulated replica. */
final class SimulatedSource implements SlotSource {
    /** Small limits, so that a few kilobytes need several batches and pieces and count as large values. */
    private static final MoveLimits LIMITS = new MoveLimits(50 << 20, 16 << 10, 4 << 10, 2 << 10);
    /** Caps every wait, so that none outlasts the run. */
    private static final long TIMEOUT_MILLIS = 100;

    private final int id;
    private final SimulatedReplica replica;
    private final SimulatedMoves world;
    private final SlotMigration sender = new SlotMigration(this);
    private @Nullable Fiber running;

    SimulatedSource(int id, SimulatedReplica replica, SimulatedMoves world) {
        this.id = id;
        this.replica = replica;
        this.world = world;
    }

    /** Starts the migration if this replica believes it is the leader and has slots to send. */
    void poll() {
        var slots = replica.group().state().slots();
        if (running == null && leadership().isLeader() && (slots.outgoing() != null || !slots.requests().isEmpty())) {
            running = new Fiber(() -> {
                try {
                    sender.run();
                } catch (IOException triedAgain) {
                    // Retried at the next poll.
                }
            });
        }
    }

    /** Returns whether the migration is running. */
    boolean millisecond() {
        if (!replica.isUp()) {
            end();
        } else if (running != null && !running.goOn()) {
            running = null;
        }
        return running != null;
    }

    void end() {
        if (running != null) {
            running.kill();
            running = null;
        }
    }

    @Override
    public int id() {
        return id;
    }

    @Override
    public SlotGroup replica() {
        return replica.group();
    }

    @Override
    public Leadership leadership() {
        return replica.raft().leadership();
    }

    @Override
    public ClusterMap map() {
        return world.map();
    }

    @Override
    public MigrationPolicy policy() {
        return MigrationPolicy.UNRESTRICTED;
    }

    @Override
    public MoveLimits limits() {
        return LIMITS;
    }

    @Override
    public <T> CompletableFuture<T> newest(Function<ReplicaState, T> look) {
        CompletableFuture<Long> barrier = new CompletableFuture<>();
        replica.raft().readIndex(new RaftGroup.ReadDone() {
            @Override
            public void ready(long index) {
                barrier.complete(index);
            }

            @Override
            public void failed(RaftFailure failure) {
                barrier.completeExceptionally(new IOException(failure.toString()));
            }
        });
        return barrier.thenCompose(_ -> between(look));
    }

    @Override
    public <T> CompletableFuture<T> between(Function<ReplicaState, T> look) {
        return CompletableFuture.supplyAsync(() -> look.apply(replica.group().state()), replica::afterEntries);
    }

    @Override
    public CompletableFuture<Runnable> freeze(Consumer<Keyspace> look) {
        return between(state -> {
            StateSnapshot view = state.snapshot();
            look.accept(state.keyspace());
            return () -> replica.afterEntries(view::close);
        });
    }

    @Override
    public CompletableFuture<RespReply> ask(int group, List<byte[]> words) {
        return replica.isUp() ? world.send(replica, group, words) : new CompletableFuture<>();
    }

    @Override
    public void moved(Outgoing slots) {
        // No notification is needed: clients try every group in turn.
    }

    @Override
    public <T> T await(CompletableFuture<T> answer, long millis) throws IOException, InterruptedException {
        long until = world.nowMillis() + Math.min(millis, TIMEOUT_MILLIS);
        Objects.requireNonNull(running).await(() -> answer.isDone() || world.nowMillis() >= until);
        if (answer.isCompletedExceptionally() || !answer.isDone()) {
            throw new IOException(answer.isDone() ? answer.exceptionNow().toString() : "no answer");
        }
        return answer.resultNow();
    }

    @Override
    public long nanos() {
        return world.nowMillis() * 1_000_000;
    }

    @Override
    public void rest(long nanos) throws InterruptedException {
        long until = nanos() + nanos;
        Objects.requireNonNull(running).await(() -> nanos() >= until);
    }
}
