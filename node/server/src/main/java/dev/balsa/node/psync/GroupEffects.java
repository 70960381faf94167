package dev.balsa.node.psync;

import dev.balsa.node.aof.SlotsArrived;
import dev.balsa.node.aof.SlotsEmptied;
import dev.balsa.node.command.call.Call;
import dev.balsa.node.command.call.ChangeRecorder;
import dev.balsa.node.command.call.Command;
import dev.balsa.node.export.EffectOutput;
import dev.balsa.node.export.Effects;
import dev.balsa.node.replica.ApplyListener;
import dev.balsa.node.replica.ApplyListeners;
import dev.balsa.node.replica.Replica;
import dev.balsa.node.state.ReplicaState;
import dev.balsa.node.state.SlotStates;
import dev.balsa.node.state.metadata.SharedMap;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.cluster.ClusterMapCodec;
import dev.balsa.proto.resp.RespWriter;
import dev.balsa.proto.slot.SlotRange;
import dev.balsa.proto.slot.Slots;
import dev.balsa.proxy.backend.HeapLimits;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Writes the effects of a group's entries to the replication stream. Owned by the group's loop. */
final class GroupEffects extends EffectOutput implements ApplyListener, ChangeRecorder {
    private static final Logger LOG = LoggerFactory.getLogger(GroupEffects.class);

    private static final long PAYLOAD_BYTES_MAX = Runtime.getRuntime().maxMemory() / 16;

    private final Replica group;
    private final ApplyListeners applyListeners;
    private final ReplicationBacklog stream;
    private final BooleanSupplier onlyGroup;
    private final boolean first;
    private final RespWriter text = new RespWriter(16 << 10).limit(HeapLimits.REPLY_BYTES);
    private final Effects effects = new Effects(this);
    private boolean untold;
    /** The reason why the current entry disconnects the Redis replicas; null if it does not. */
    private @Nullable String redisCut;

    private @Nullable OwnershipTransfer ownershipTransfer;
    private int slotsVersion;
    /** The slots that the group served, and the attempts that it had completed, at {@link #slotsVersion}. */
    private BitSet served = new BitSet();

    private Map<Integer, Long> owned = Map.of();
    private volatile boolean hasSlots;
    private volatile SharedMap newestMap = SharedMap.NONE;

    /**
     * @param onlyGroup whether this is the only group on this node
     * @param first whether this group emits the changes that all groups share, such as functions
     */
    GroupEffects(Replica group, ReplicationBacklog stream, BooleanSupplier onlyGroup, boolean first) {
        this.group = group;
        this.applyListeners = group.listeners();
        this.stream = stream;
        this.onlyGroup = onlyGroup;
        this.first = first;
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
            if (hasSlots || states.lastFenced() > 0) {
                stream.restart("a group with data was added to this node");
            }
        });
    }

    private void attach() {
        noteFence();
        stream.begin(this, group.appliedIndex());
        applyListeners.add(this);
    }

    /** Starts from the group's current state, whose migrations are over as far as the stream is concerned. */
    private void noteFence() {
        SlotStates states = group.state().slots();
        noteSlots(states);
        send(new OwnershipTransfer(id(), states.lastFenced(), Map.of()));
        forgetDatabase();
    }

    private void noteSlots(SlotStates states) {
        slotsVersion = states.version();
        served = new BitSet();
        slots().forEach(range -> served.set(range.first(), range.last() + 1));
        owned = states.owned();
        hasSlots = !served.isEmpty();
    }

    /** Returns whether the group has no slots left, and the stream has all its effects. Any thread. */
    boolean isFinished() {
        return !hasSlots && !stream.holdsEffectsOf(this);
    }

    /** Returns whether this group holds the whole data set, so that a command without keys affects all of it. */
    private boolean isAlone() {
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
        group.loop().execute(() -> applyListeners.remove(this));
    }

    @Override
    protected RespWriter next() {
        return text;
    }

    /** With several groups, function commands are emitted by only one of them, and SWAPDB forces a full copy. */
    @Override
    protected boolean accepts(Command command) {
        String name = command.spec().name();
        if (isAlone()) {
            return true;
        }
        if (name.equals("swapdb")) {
            untold = true;
            return false;
        }
        return first || !name.startsWith("function|") && !name.startsWith("script|");
    }

    /** Protects this node's heap. Replicas get a new full copy instead, which goes through a file. */
    @Override
    protected void payload(long bytes) {
        if (bytes > PAYLOAD_BYTES_MAX) {
            throw new IllegalStateException("a value of " + bytes + " bytes is too large for the replication stream");
        }
    }

    @Override
    protected void failed(RuntimeException bug) {
        LOG.error("group {}: failed to encode a command for the replication stream", id(), bug);
        untold = true;
    }

    @Override
    public void run(Command command, Call call) {
        noteOwnershipTransfer(call.state());
        String name = command.spec().name();
        if (!name.equals("flushall") && !name.equals("flushdb") || isAlone()) {
            effects.run(command, call);
            return;
        }
        int from = call.reply().length();
        command.body().run(call);
        if (!call.reply().isInArray() || call.reply().array()[from] != '-') {
            redisCut = "one of several groups was flushed";
            marker(SlotsEmptied.text(name.equals("flushall") ? SlotsEmptied.ALL : call.databaseIndex(), slots()));
        }
    }

    private void marker(String argument) {
        text.array(2);
        text.bulk("PING");
        text.bulk(argument);
    }

    private List<SlotRange> slots() {
        SlotStates now = group.state().slots();
        return now.version() == 0 ? group.spec().slots() : ClusterMap.ranges(now.held());
    }

    @Override
    public void removed(int database, byte[] key) {
        if (!isLeaving(key)) {
            effects.removed(database, key);
        }
    }

    @Override
    public void fieldsExpired(int database, byte[] key, List<byte[]> fields) {
        if (!isLeaving(key)) {
            effects.fieldsExpired(database, key, fields);
        }
    }

    /** The target may serve such a key already, and may have extended its TTL: see {@link SlotsArrived}. */
    private boolean isLeaving(byte[] key) {
        return group.state().slots().isLeaving(Slots.slot(key, 0, key.length));
    }

    @Override
    public void entryEnds(ReplicaState state) {
        noteOwnershipTransfer(state);
        effects.deaths(state.keyspace());
        send(ownershipTransfer);
    }

    /** Comes before the next effect, so that no write to a slot precedes the marker of its arrival. */
    private void noteOwnershipTransfer(ReplicaState state) {
        SlotStates states = state.slots();
        if (states.version() == slotsVersion) {
            return;
        }
        Map<Integer, Long> awaited = states.owned();
        awaited.entrySet().removeAll(owned.entrySet());
        if (ownershipTransfer != null) {
            ownershipTransfer.awaited().forEach(awaited::putIfAbsent);
        }
        ownershipTransfer = new OwnershipTransfer(id(), states.lastFenced(), awaited);
        BitSet arrived = states.held();
        arrived.andNot(served);
        noteSlots(states);
        if (!arrived.isEmpty()) {
            marker(new SlotsArrived(state.keyspace().logMillis(), ClusterMap.ranges(arrived)).text());
            redisCut = "slots have moved to another group";
        }
    }

    @Override
    public void replaced() {
        text.reset();
        stream.restart("this node has loaded a snapshot");
        noteFence();
    }

    private void send(@Nullable OwnershipTransfer part) {
        if (effects.takeTorn() || text.isLost() || untold) {
            untold = false;
            text.reset();
            stream.restart("a command could not be encoded for the replication stream");
        }
        // The entry's own index becomes known when the next entry ends.
        stream.append(this, text, group.appliedIndex(), part);
        // A reader that starts after an entry must know the database.
        if (text.length() > 0 && (!isAlone() || stream.isStoodBy())) {
            forgetDatabase();
        }
        text.reset();
        ownershipTransfer = null;
        if (redisCut != null) {
            stream.cutRedisFollowers(redisCut);
            redisCut = null;
        }
    }
}
