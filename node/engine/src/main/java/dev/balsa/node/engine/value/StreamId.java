package dev.balsa.node.engine.value;

/**
 * The ID of a stream entry: two unsigned 64-bit numbers, ordered by the first, then the second. Immutable.
 *
 * @param ms usually the time in Unix milliseconds
 * @param seq distinguishes entries with the same milliseconds
 */
public record StreamId(long ms, long seq) implements Comparable<StreamId> {
    /** The size of an ID in binary form. */
    public static final int BYTES = 16;

    /** The lowest id, which no entry has. */
    public static final StreamId ZERO = new StreamId(0, 0);

    public static final StreamId MAX = new StreamId(-1, -1);

    @Override
    public int compareTo(StreamId other) {
        return IdMap.compare(ms, seq, other.ms, other.seq);
    }

    public boolean isZero() {
        return (ms | seq) == 0;
    }

    public boolean isMax() {
        return (ms & seq) == -1;
    }

    /** The next higher ID; {@link #MAX} wraps around to {@link #ZERO}. */
    public StreamId next() {
        return seq == -1 ? new StreamId(ms + 1, 0) : new StreamId(ms, seq + 1);
    }

    /** The next lower ID; {@link #ZERO} wraps around to {@link #MAX}. */
    public StreamId previous() {
        return seq == 0 ? new StreamId(ms - 1, -1) : new StreamId(ms, seq - 1);
    }

    @Override
    public String toString() {
        return Long.toUnsignedString(ms) + "-" + Long.toUnsignedString(seq);
    }
}
