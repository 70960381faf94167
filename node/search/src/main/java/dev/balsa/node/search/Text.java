package dev.balsa.node.search;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.function.IntConsumer;

/*
 * An element is an int:     term << 1 | the step of the position, 0 or 1          or the negated size of a longer step
 */

/** The terms of a text field in the order of their positions (a forward index). Immutable. */
record Text(ByteBuffer bytes, int size) {
    static final Text NONE = new Text(ByteBuffer.allocate(0), 0);

    private static final VarHandle INT = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.nativeOrder());

    /** Collects terms whose positions do not decrease. Used once. */
    static final class Builder {
        private byte[] elements = new byte[1_024];
        private int end;
        private int size;
        private int last;

        void add(int term, int position) {
            int step = position - last;
            if (step > 1) {
                append(-step);
            }
            append(term << 1 | (step == 1 ? 1 : 0));
            last = position;
            size++;
        }

        private void append(int element) {
            elements = end < elements.length ? elements : Arrays.copyOf(elements, 2 * end);
            INT.set(elements, end, element);
            end += Integer.BYTES;
        }

        Text build() {
            return new Text(ByteBuffer.wrap(elements, 0, end), size);
        }
    }

    /**
     * Visits the positions of some terms.
     *
     * @param terms in ascending order
     * @param start added to the positions
     */
    @SuppressWarnings("ByteBufferBackingArray") // it always has one
    void forEachPosition(int[] terms, int start, IntConsumer visitor) {
        // A Bloom filter of one word rejects most other terms without a branch that is hard to predict.
        long filter = 0;
        for (int i = 0; i < terms.length && filter != -1; i++) {
            filter |= 1L << terms[i];
        }
        byte[] elements = bytes.array();
        int position = start;
        for (int at = bytes.arrayOffset(), end = at + bytes.limit(); at < end; at += Integer.BYTES) {
            int element = (int) INT.get(elements, at);
            position += element < 0 ? -element : element & 1;
            if ((filter >>> (element >> 1) & 1) != 0 && Arrays.binarySearch(terms, element >> 1) >= 0) {
                visitor.accept(position);
            }
        }
    }

    /** Returns the terms in the order of their positions. */
    @SuppressWarnings("ByteBufferBackingArray") // it always has one
    int[] terms() {
        int[] terms = new int[size];
        for (int at = bytes.arrayOffset(), i = 0; i < size; at += Integer.BYTES) {
            int element = (int) INT.get(bytes.array(), at);
            if (element >= 0) {
                terms[i++] = element >> 1;
            }
        }
        return terms;
    }
}
