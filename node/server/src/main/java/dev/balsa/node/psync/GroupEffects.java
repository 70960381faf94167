package dev.balsa.node.psync;

import dev.balsa.node.replica.Replica;
import dev.balsa.node.state.ReplicaState;
import dev.balsa.node.state.SlotStates;
import dev.balsa.node.state.metadata.SharedMap;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.cluster.ClusterMapCodec;
import dev.balsa.proto.resp.RespWriter;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Writes the effects of a group's entries to the replication stream. Owned by the group's loop. */
final class GroupEffects extends EffectRecorder {
    private final ReplicationBacklog stream;
    private final BooleanSupplier onlyGroup;
    /** The reason why the current entry disconnects the Redis replicas; null if it does not. */
    private @Nullable String redisCut;

    private volatile SharedMap newestMap = SharedMap.NONE;

    /** @param onlyGroup whether this is the only group on this node */
    GroupEffects(Replica group, ReplicationBacklog stream, BooleanSupplier onlyGroup) {
        super(group);
        this.stream = stream;
        this.onlyGroup = onlyGroup;
    }

    /** Opens a view of the group and holds its later effects. Fails if no view can be opened now. Any thread. */
    CompletableFuture<Replica.View> view() {
        return group.view(() -> {
            attach();
            stream.hold(this);
        });
    }

    /** Attaches a group that was added. No full copy is needed if it has never had slots. Any thread. */
    void joinStream() {
        group.loop().execute(() -> {
            attach();
            SlotStates states = group.state().slots();
            if (slotCount() > 0 || states.lastFenced() > 0) {
                stream.restart("a group with data was added to this node");
            }
        });
    }

    private void attach() {
        noteFence();
        group.listeners().add(this);
    }

    private void noteFence() {
        begin();
        flush();
        emit(
                new RespWriter(16),
                true,
                new OwnershipTransfer(id(), group.state().slots().lastFenced(), Map.of()));
    }

    /** Returns whether the group has no slots left, and the stream has all its effects. Any thread. */
    boolean isFinished() {
        return slotCount() == 0 && !stream.holdsEffectsOf(this);
    }

    @Override
    protected boolean isForRedis() {
        return true;
    }

    @Override
    protected boolean isAlone() {
        return onlyGroup.getAsBoolean() && group.state().slots().holdsAll();
    }

    /** The index and the log time of the last applied entry. */
    record Applied(long index, long logMillis) {}

    /** Completes once the stream has received all entries committed so far. Any thread. */
    CompletableFuture<Applied> catchUp() {
        return group.newest(state -> state.cluster().map())
                .thenApplyAsync(
                        map -> {
                            newestMap = map;
                            long last = group.appliedIndex();
                            stream.assignIndex(this, last);
                            return new Applied(last, group.logMillis());
                        },
                        group.loop());
    }

    /** Returns the groups in this group's copy of the cluster map at the last {@link #catchUp}. */
    Stream<Integer> knownGroups() {
        byte[] map = newestMap.bytes();
        return map.length == 0
                ? Stream.empty()
                : ClusterMapCodec.decode(map).groups().stream().map(ClusterMap.Group::id);
    }

    int id() {
        return group.id();
    }

    /** Detaches from the group. Any thread. */
    void end() {
        group.loop().execute(() -> group.listeners().remove(this));
    }

    @Override
    public void entryEnds(ReplicaState state) {
        super.entryEnds(state);
        flush();
    }

    @Override
    public void replaced() {
        discard();
        stream.restart("this node has loaded a snapshot");
        noteFence();
    }

    @Override
    protected void marked(String reason) {
        redisCut = reason;
    }

    @Override
    protected void emit(RespWriter commands, boolean complete, @Nullable OwnershipTransfer transfer) {
        if (!complete) {
            stream.restart("a command could not be encoded for the replication stream");
        }
        // The entry's own index becomes known when the next entry ends.
        stream.append(this, commands, group.appliedIndex(), transfer);
        if (commands.length() > 0 && !isAlone()) {
            forgetDatabase();
        }
        if (redisCut != null) {
            stream.cutRedisFollowers(redisCut);
            redisCut = null;
        }
    }
}
