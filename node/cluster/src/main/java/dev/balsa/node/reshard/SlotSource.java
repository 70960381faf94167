package dev.balsa.node.reshard;

import dev.balsa.node.controller.ClusterClient;
import dev.balsa.node.engine.Keyspace;
import dev.balsa.node.replica.SlotGroup;
import dev.balsa.node.state.ReplicaState;
import dev.balsa.node.state.SlotStates.Outgoing;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.resp.RespReply;
import dev.balsa.raft.Leadership;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;

/** A replica whose slots are sent, with the other groups and the time: those of a node, or of a simulation. */
public interface SlotSource {
    /** Of its group. */
    int id();

    /** The replica itself; only for what runs on its loop. */
    SlotGroup replica();

    Leadership leadership();

    /** Which groups there are. */
    ClusterMap map();

    /** Whether slots may move now. */
    boolean mayMove();

    /** How fast they do. */
    MoveLimits limits();

    /** A look at the data after everything that is committed by now. */
    <T> CompletableFuture<T> newest(Function<ReplicaState, T> look);

    /** A look at the data as they are here, between two entries. */
    <T> CompletableFuture<T> between(Function<ReplicaState, T> look);

    /**
     * As {@link #between}, and the values that were seen stay as they are, for any thread to read.
     *
     * @return what ends that; fails while a snapshot is written
     */
    CompletableFuture<Runnable> freeze(Consumer<Keyspace> look);

    /** Has a group run a command; fails if it is refused, or nobody knows what became of it. */
    CompletableFuture<RespReply> ask(int group, List<byte[]> words);

    /** The target has these slots now. */
    void moved(Outgoing slots);

    /** Waits for an answer, so long at most. */
    <T> T await(CompletableFuture<T> answer, long millis) throws IOException, InterruptedException;

    /** Waits for an answer as long as a group may need for one. */
    default <T> T await(CompletableFuture<T> answer) throws IOException, InterruptedException {
        return await(answer, ClusterClient.TIMEOUT_MILLIS);
    }

    /** A running clock. */
    long nanos();

    /** Lets time pass. */
    void rest(long nanos) throws InterruptedException;
}
