package dev.balsa.node.mirror;

import dev.balsa.proto.resp.RespWriter;
import java.util.ArrayDeque;
import java.util.function.Consumer;

/**
 * What entries of one group have done and is not in the stream yet. An entry's index is heard with the next one. Owned
 * by the stream's lock.
 */
final class HeldEffects {
    private static final long UNKNOWN = Long.MAX_VALUE;

    private final ArrayDeque<Entry> entries = new ArrayDeque<>();

    /** @see #take */
    static final class Entry {
        private final byte[] effects;
        private long index = UNKNOWN;

        Entry(byte[] effects) {
            this.effects = effects;
        }

        byte[] effects() {
            return effects;
        }

        /** {@link Long#MAX_VALUE}: it is not known yet. */
        long index() {
            return index;
        }
    }

    /** @param before index of the entry before this one */
    void add(RespWriter effects, long before) {
        told(before);
        if (effects.length() > 0) {
            entries.add(new Entry(effects.copy()));
        }
    }

    /** The newest entry that was added has at most this index. */
    void told(long index) {
        Entry newest = entries.peekLast();
        if (newest != null && newest.index == UNKNOWN) {
            newest.index = index;
        }
    }

    /** Gives away, and forgets, what entries up to an index have done. */
    void take(long last, Consumer<Entry> into) {
        while (!entries.isEmpty() && (last == Long.MAX_VALUE || entries.getFirst().index <= last)) {
            into.accept(entries.removeFirst());
        }
    }
}
