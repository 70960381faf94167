package dev.balsa.node.archiving;

import dev.balsa.node.backup.origin.ChangeBuffer;
import dev.balsa.node.backup.origin.GroupChange;
import dev.balsa.node.psync.EffectRecorder;
import dev.balsa.node.psync.OwnershipTransfer;
import dev.balsa.node.replica.Replica;
import dev.balsa.node.state.ReplicaState;
import dev.balsa.proto.resp.RespWriter;
import dev.balsa.proto.slot.Slots;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Writes the effects of a replica's entries to its {@link ChangeBuffer}. Owned by the group's loop. */
final class BufferRecorder extends EffectRecorder {
    private static final Logger LOG = LoggerFactory.getLogger(BufferRecorder.class);

    private final ChangeBuffer buffer;
    private volatile boolean attached;
    private boolean entryEnded;
    private long fenced;

    BufferRecorder(Replica group, ChangeBuffer buffer) {
        super(group);
        this.buffer = buffer;
    }

    ChangeBuffer buffer() {
        return buffer;
    }

    /** Attaches or detaches the recorder between two entries. Any thread. */
    void follow(BooleanSupplier wanted) {
        if (wanted.getAsBoolean() != attached) {
            var _ = group.between(_ -> {
                if (wanted.getAsBoolean()) {
                    attach();
                } else {
                    detach();
                }
                return true;
            });
        }
    }

    void attach() {
        if (!attached) {
            attached = true;
            restart();
            group.listeners().add(this);
        }
    }

    /** Returns the index of the current state. It includes Raft's own entries, which may have been released already. */
    long attachForView() {
        attach();
        return Math.max(group.appliedIndex(), buffer.last());
    }

    private void detach() {
        attached = false;
        group.listeners().remove(this);
        buffer.stop();
        buffer.release(Long.MAX_VALUE);
    }

    private void restart() {
        discard();
        begin();
        fenced = group.state().slots().lastFenced();
        buffer.start(group.appliedIndex(), group.logMillis());
        finishIfRetired();
    }

    /** Completes when the buffer has all entries that are committed now. Any thread. */
    CompletableFuture<Long> catchUp() {
        return group.atNewestIndex(index -> {
            buffer.advance(index);
            return index;
        });
    }

    @Override
    protected boolean isAlone() {
        return slotCount() == Slots.COUNT;
    }

    @Override
    public void entryEnds(ReplicaState state) {
        super.entryEnds(state);
        entryEnded = true;
    }

    /** The index of an entry is known only here. */
    @Override
    public void applied(long index, boolean exact) {
        if (entryEnded) {
            entryEnded = false;
            flush();
        }
    }

    @Override
    protected void emit(RespWriter commands, boolean complete, @Nullable OwnershipTransfer transfer) {
        if (complete) {
            buffer.append(new GroupChange(
                    group.appliedIndex(),
                    group.logMillis(),
                    fenced,
                    transfer == null ? Map.of() : transfer.awaited(),
                    ByteBuffer.wrap(commands.array(), 0, commands.length())));
        } else {
            LOG.warn(
                    "group {}: entry {} cannot be archived, because it has a SWAPDB or too large a change",
                    group.id(),
                    group.appliedIndex());
            buffer.start(group.appliedIndex(), group.logMillis());
        }
        fenced = transfer == null ? fenced : transfer.fenced();
        forgetDatabase();
        finishIfRetired();
    }

    /** A retired group has no further changes, so its stream can be read to the end after the group is removed. */
    private void finishIfRetired() {
        if (group.state().slots().isEnded()) {
            buffer.advance(Long.MAX_VALUE);
            buffer.stop();
        }
    }

    @Override
    public void replaced() {
        if (group.appliedIndex() == 0) {
            // The state is empty while a snapshot loads.
            buffer.stop();
        } else {
            restart();
        }
    }

    @Override
    public void closed() {
        buffer.stop();
    }
}
