package dev.balsa.node.search;

import java.util.function.IntConsumer;

import dev.balsa.node.engine.value.OrderedMap;
import java.nio.ByteBuffer;
import java.util.Arrays;

/*
 * A term is a varint:     its number in the lexicon << 2 | the step of the position, or 2 if a varint with that follows
 */

/** The terms of a text field in the order of their positions (a forward index). Immutable. */
record Text(ByteBuffer bytes, int size) {
    static final Text NONE = new Text(ByteBuffer.allocate(0), 0);

    private static final int STEP_BITS = 2;
    private static final int LONG_STEP = 2;
    private static final int TERM_MAX_BYTES = 10;

    /** Collects terms whose positions do not decrease. Used once. */
    static final class Builder {
        private ByteBuffer packed = ByteBuffer.allocate(512);
        private int size;
        private int last;

        void add(int term, int position) {
            if (packed.remaining() < TERM_MAX_BYTES) {
                packed = ByteBuffer.allocate(2 * packed.capacity()).put(packed.flip());
            }
            int step = position - last;
            OrderedMap.writeVarint(packed, term << STEP_BITS | Math.min(step, LONG_STEP));
            if (step >= LONG_STEP) {
                OrderedMap.writeVarint(packed, step);
            }
            last = position;
            size++;
        }

        Text build() {
            return new Text(packed.flip(), size);
        }
    }

    /**
     * Visits the positions of some terms.
     *
     * @param terms in ascending order
     * @param start added to the positions
     */
    void forEachPosition(int[] terms, int start, IntConsumer visitor) {
        if (terms.length == 0) {
            return;
        }
        int lowest = terms[0];
        int range = terms[terms.length - 1] - lowest;
        for (Reader in = new Reader(start); in.next(); ) {
            if (Integer.compareUnsigned(in.term - lowest, range) <= 0 && Arrays.binarySearch(terms, in.term) >= 0) {
                visitor.accept(in.position);
            }
        }
    }

    /** Returns the terms in the order of their positions. */
    int[] terms() {
        int[] terms = new int[size];
        Reader in = new Reader(0);
        for (int i = 0; in.next(); i++) {
            terms[i] = in.term;
        }
        return terms;
    }

    private final class Reader {
        private final byte[] packed = bytes.array();
        private final int end = bytes.arrayOffset() + bytes.limit();
        private int at = bytes.arrayOffset();
        int term;
        int position;

        Reader(int start) {
            position = start;
        }

        boolean next() {
            if (at == end) {
                return false;
            }
            int number = varint();
            int step = number & (1 << STEP_BITS) - 1;
            term = number >>> STEP_BITS;
            position += step < LONG_STEP ? step : varint();
            return true;
        }

        private int varint() {
            int value = 0;
            for (int shift = 0, next = -1; next < 0; shift += 7) {
                next = packed[at++];
                value |= (next & Byte.MAX_VALUE) << shift;
            }
            return value;
        }
    }
}
