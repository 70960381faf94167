package dev.balsa.node.psync;

import dev.balsa.node.aof.SlotsArrived;
import dev.balsa.node.aof.SlotsEmptied;
import dev.balsa.node.command.call.Call;
import dev.balsa.node.command.call.ChangeRecorder;
import dev.balsa.node.command.call.Command;
import dev.balsa.node.export.EffectOutput;
import dev.balsa.node.export.Effects;
import dev.balsa.node.replica.ApplyListener;
import dev.balsa.node.replica.Replica;
import dev.balsa.node.replica.ReplicaRegistry;
import dev.balsa.node.state.ReplicaState;
import dev.balsa.node.state.SlotStates;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.resp.RespWriter;
import dev.balsa.proto.slot.SlotRange;
import dev.balsa.proto.slot.Slots;
import dev.balsa.proxy.backend.HeapLimits;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Encodes the effects of a group's entries so that they can share one stream with those of the other groups. Owned by the
 * group's loop.
 */
public abstract class EffectRecorder extends EffectOutput implements ApplyListener, ChangeRecorder {
    private static final Logger LOG = LoggerFactory.getLogger(EffectRecorder.class);
    private static final long PAYLOAD_BYTES_MAX = Runtime.getRuntime().maxMemory() / 16;

    protected final Replica group;
    private final RespWriter text = new RespWriter(16 << 10).limit(HeapLimits.REPLY_BYTES);

    private final Effects effects = new Effects(this);
    private boolean untold;
    private @Nullable OwnershipTransfer ownershipTransfer;
    private int slotsVersion;
    /** The slots that the group served, and the attempts that it had completed, at {@link #slotsVersion}. */
    private BitSet served = new BitSet();

    private Map<Integer, Long> owned = Map.of();
    private volatile int slotCount;

    @SuppressWarnings("this-escape") // Effects only stores its argument.
    protected EffectRecorder(Replica group) {
        this.group = group;
    }

    /** Returns whether this group holds the whole data set, so that a command without keys affects all of it. */
    protected abstract boolean isAlone();

    /**
     * Receives the effects of an entry, which are valid until it returns.
     *
     * @param complete false if a command could not be encoded
     */
    protected abstract void emit(RespWriter commands, boolean complete, @Nullable OwnershipTransfer transfer);

    /** Called when the current entry gets a marker that Redis ignores. */
    protected void marked(String reason) {}

    /** Returns the number of slots that the group serves. Any thread. */
    protected final int slotCount() {
        return slotCount;
    }

    /** Starts from the group's current state, whose migrations are over as far as the stream is concerned. */
    protected final void begin() {
        noteSlots(group.state().slots());
        ownershipTransfer = null;
        forgetDatabase();
    }

    /** Emits the effects since the last entry. */
    protected final void flush() {
        boolean complete = !(effects.takeTorn() || text.isLost() || untold);
        untold = false;
        if (!complete) {
            discard();
        }
        emit(text, complete, ownershipTransfer);
        text.reset();
        ownershipTransfer = null;
    }

    protected final void discard() {
        text.reset();
        forgetDatabase();
    }

    @Override
    public void entryEnds(ReplicaState state) {
        noteOwnershipTransfer(state);
        effects.deaths(state.keyspace());
    }

    @Override
    protected RespWriter next() {
        return text;
    }

    @Override
    protected long length() {
        return text.length();
    }

    @Override
    protected void truncate(long length) {
        text.truncate((int) length);
    }

    /** With several groups, function commands are emitted by only one of them, and SWAPDB forces a full copy. */
    @Override
    protected boolean accepts(Command command) {
        String name = command.spec().name();
        if (name.equals("swapdb") && !isAlone()) {
            untold |= slotCount > 0 || group.state().slots().outgoing() != null;
            return false;
        }
        return group.id() == ReplicaRegistry.METADATA_GROUP
                || !name.startsWith("function|") && !name.startsWith("script|");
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
        LOG.error("group {}: failed to encode a command for the replication stream", group.id(), bug);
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
            marked("one of several groups was flushed");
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
        ownershipTransfer = new OwnershipTransfer(group.id(), states.lastFenced(), awaited);
        BitSet arrived = states.held();
        arrived.andNot(served);
        noteSlots(states);
        if (!arrived.isEmpty()) {
            marker(new SlotsArrived(state.keyspace().logMillis(), ClusterMap.ranges(arrived)).text());
            marked("slots have moved to another group");
        }
    }

    private void noteSlots(SlotStates states) {
        slotsVersion = states.version();
        served = new BitSet();
        slots().forEach(range -> served.set(range.first(), range.last() + 1));
        owned = states.owned();
        slotCount = served.cardinality();
    }
}
