package dev.balsa.node.reshard;

import dev.balsa.node.engine.Keyspace;
import dev.balsa.node.replica.HostedGroup;
import dev.balsa.node.replica.SlotGroup;
import dev.balsa.node.state.ReplicaState;
import dev.balsa.node.state.SlotStates.Outgoing;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.resp.RespReply;
import dev.balsa.raft.Leadership;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;

/** A replica of this node as the source of slots. Thread-safe. */
record HostedSource(HostedGroup group, Groups groups, LongSupplier bytesPerSecond) implements SlotSource {
    @Override
    public int id() {
        return group.spec().id();
    }

    @Override
    public SlotGroup replica() {
        return group.slots();
    }

    @Override
    public Leadership leadership() {
        return group.raft().leadership();
    }

    @Override
    public ClusterMap map() {
        return groups.leaders().map();
    }

    @Override
    public boolean mayMove() {
        return groups.mayMove().getAsBoolean();
    }

    @Override
    public MoveLimits limits() {
        return MoveLimits.at(bytesPerSecond.getAsLong());
    }

    @Override
    public <T> CompletableFuture<T> newest(Function<ReplicaState, T> look) {
        return group.newest(look);
    }

    @Override
    public <T> CompletableFuture<T> between(Function<ReplicaState, T> look) {
        return group.between(look);
    }

    @Override
    public CompletableFuture<Runnable> freeze(Consumer<Keyspace> look) {
        return group.view(() -> look.accept(group.slots().keyspace())).thenApply(HostedGroup.View::end);
    }

    @Override
    public CompletableFuture<RespReply> ask(int other, List<byte[]> words) {
        return groups.ask(other, words);
    }

    @Override
    public void moved(Outgoing slots) {
        groups.owners().moved(slots.slots(), slots.target(), slots.turn());
    }

    @Override
    public <T> T await(CompletableFuture<T> answer, long millis) throws IOException, InterruptedException {
        return Groups.get(answer, millis);
    }

    @Override
    public long nanos() {
        return System.nanoTime();
    }

    @Override
    public void rest(long nanos) throws InterruptedException {
        TimeUnit.NANOSECONDS.sleep(nanos);
    }
}
