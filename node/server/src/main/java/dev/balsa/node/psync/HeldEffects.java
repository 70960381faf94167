package dev.balsa.node.psync;

import dev.balsa.proto.resp.RespWriter;
import java.util.ArrayDeque;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The effects of one group that are not in the stream yet, because the group is paused or an entry waits for an
 * {@link OwnershipTransfer}. An entry's index becomes known with the next entry. Guarded by the stream's lock.
 */
final class HeldEffects {
    private static final long UNKNOWN = Long.MAX_VALUE;

    private final ArrayDeque<Entry> entries = new ArrayDeque<>();
    private boolean paused;
    private long bytes;

    /** The effects of one log entry. */
    static final class Entry {
        private final byte[] effects;
        private final @Nullable OwnershipTransfer ownershipTransfer;
        private boolean paused;
        private long index = UNKNOWN;
        private int ticks;

        private Entry(byte[] effects, @Nullable OwnershipTransfer ownershipTransfer, boolean paused) {
            this.effects = effects;
            this.ownershipTransfer = ownershipTransfer;
            this.paused = paused;
        }

        byte[] effects() {
            return effects;
        }

        @Nullable
        OwnershipTransfer ownershipTransfer() {
            return ownershipTransfer;
        }
    }

    /** @param before the index of the preceding entry */
    void add(RespWriter effects, long before, @Nullable OwnershipTransfer ownershipTransfer) {
        assignIndex(before);
        if (effects.length() > 0 || ownershipTransfer != null) {
            entries.add(new Entry(effects.copy(), ownershipTransfer, paused));
            bytes += effects.length();
        }
    }

    /** Assigns an index, or an upper bound for it, to the last entry added. */
    void assignIndex(long index) {
        Entry newest = entries.peekLast();
        if (newest != null && newest.index == UNKNOWN) {
            newest.index = index;
        }
    }

    /** Holds the entries that are added from now on. */
    void pause() {
        paused = true;
    }

    /** Releases the entries up to an index. {@link Long#MAX_VALUE} ends the pause. */
    void resume(long last) {
        paused &= last != Long.MAX_VALUE;
        entries.forEach(entry -> entry.paused &= entry.index > last);
    }

    /** Removes and returns the oldest entry, or returns null if it must wait. */
    @Nullable
    Entry poll(Map<Integer, Long> fences) {
        Entry oldest = entries.peekFirst();
        if (oldest == null
                || oldest.paused
                || oldest.ownershipTransfer != null && !oldest.ownershipTransfer.isReady(fences)) {
            return null;
        }
        bytes -= oldest.effects.length;
        return entries.removeFirst();
    }

    /** Drops all entries and records their fences. */
    void discard(Map<Integer, Long> fences) {
        for (Entry entry : entries) {
            if (entry.ownershipTransfer != null) {
                fences.merge(entry.ownershipTransfer.group(), entry.ownershipTransfer.fenced(), Math::max);
            }
        }
        entries.clear();
        bytes = 0;
    }

    /** Returns whether an entry that is not paused is still waiting. */
    boolean awaitsOwnershipTransfer() {
        return !entries.isEmpty() && !entries.getFirst().paused;
    }

    /** Returns the number of calls during which the oldest entry has waited for its ownership transfer. */
    int tick() {
        return awaitsOwnershipTransfer() ? ++entries.getFirst().ticks : 0;
    }

    boolean isIdle() {
        return !paused && entries.isEmpty();
    }

    long bytes() {
        return bytes;
    }
}
