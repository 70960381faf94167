package dev.balsa.node.search;

import dev.balsa.node.engine.value.OrderedMap;
import dev.balsa.node.engine.value.ValueSpace;
import dev.balsa.proto.search.Letters;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;

/*
 * A record:     size | key length | score | length | key | (field, step of the position, text length, text)...
 *
 * The three numbers of a term are varints.
 */

/** The {@link Document}s of an index by their numbers, outside the heap. Owned by the engine thread. */
final class Documents {
    private static final int KEY_LENGTH_AT = 4;
    private static final int SCORE_AT = 8;
    private static final int LENGTH_AT = 16;
    private static final int KEY_AT = 24;
    private static final int TERM_HEAD_MAX_BYTES = 13;

    private final ValueSpace space;
    private final MemorySegment memory;
    private final BitSet used = new BitSet();
    private long[] refs = {};
    /** No lower number is free. */
    private int firstFree;
    private int count;
    private long totalLength;
    private long bytes;

    Documents(ValueSpace space) {
        this.space = space;
        this.memory = space.memory();
    }

    /** Returns the numbers that are in use. The caller must not change the set. */
    BitSet all() {
        return used;
    }

    int count() {
        return count;
    }

    long totalLength() {
        return totalLength;
    }

    long memoryBytes() {
        return bytes + (long) refs.length * Long.BYTES;
    }

    /** Returns the lowest free number. */
    int freeNumber() {
        firstFree = used.nextClearBit(firstFree);
        return firstFree;
    }

    @SuppressWarnings("ByteBufferBackingArray") // encode allocates it
    void put(int number, Document document) {
        remove(number);
        ByteBuffer record = encode(document);
        long ref = space.allocate(record.position());
        MemorySegment.copy(record.array(), 0, memory, ValueLayout.JAVA_BYTE, ValueSpace.offset(ref), record.position());
        if (number >= refs.length) {
            space.heapChanged((number / 2 + 8L) * Long.BYTES);
            refs = Arrays.copyOf(refs, refs.length + number / 2 + 8);
        }
        refs[number] = ref;
        used.set(number);
        count++;
        totalLength += document.length();
        bytes += space.capacity(ref);
    }

    void remove(int number) {
        if (used.get(number)) {
            used.clear(number);
            firstFree = Math.min(firstFree, number);
            count--;
            totalLength -= length(number);
            bytes -= space.capacity(refs[number]);
            space.free(refs[number]);
        }
    }

    /** Frees at most {@code limit} documents, and returns their number. */
    int free(int limit) {
        int freed = 0;
        for (; freed < limit && count > 0; freed++) {
            remove(used.length() - 1);
        }
        if (count == 0) {
            space.heapChanged(-(long) refs.length * Long.BYTES);
            refs = new long[0];
        }
        return freed;
    }

    private long at(int number) {
        return ValueSpace.offset(refs[number]);
    }

    String key(int number) {
        byte[] key = new byte[memory.get(ValueLayout.JAVA_INT, at(number) + KEY_LENGTH_AT)];
        MemorySegment.copy(memory, ValueLayout.JAVA_BYTE, at(number) + KEY_AT, key, 0, key.length);
        return Letters.of(key);
    }

    double score(int number) {
        return memory.get(ValueLayout.JAVA_DOUBLE, at(number) + SCORE_AT);
    }

    long length(int number) {
        return memory.get(ValueLayout.JAVA_LONG, at(number) + LENGTH_AT);
    }

    Document get(int number) {
        ByteBuffer in = ByteBuffer.allocate(memory.get(ValueLayout.JAVA_INT, at(number)));
        MemorySegment.copy(memory, ValueLayout.JAVA_BYTE, at(number), in.array(), 0, in.capacity());
        String key = key(number);
        List<Term> terms = new ArrayList<>();
        int position = 0;
        for (in.position(KEY_AT + key.length()); in.hasRemaining(); ) {
            int field = readVarint(in);
            position += readVarint(in);
            int length = readVarint(in);
            terms.add(new Term(field, new String(in.array(), in.position(), length, StandardCharsets.ISO_8859_1),
                    position));
            in.position(in.position() + length);
        }
        return new Document(key, score(number), length(number), terms);
    }

    private static ByteBuffer encode(Document document) {
        int most = KEY_AT + document.key().length();
        for (Term term : document.terms()) {
            most += TERM_HEAD_MAX_BYTES + term.text().length();
        }
        ByteBuffer out = ByteBuffer.allocate(most).order(ByteOrder.nativeOrder());
        out.putInt(0).putInt(document.key().length()).putDouble(document.score()).putLong(document.length())
                .put(Letters.bytes(document.key()));
        int position = 0;
        for (Term term : document.terms()) {
            OrderedMap.writeVarint(out, term.field());
            OrderedMap.writeVarint(out, term.position() - position);
            OrderedMap.writeVarint(out, term.text().length());
            out.put(Letters.bytes(term.text()));
            position = term.position();
        }
        return out.putInt(0, out.position());
    }

    private static int readVarint(ByteBuffer in) {
        int value = 0;
        for (int shift = 0, next = -1; next < 0; shift += 7) {
            next = in.get();
            value |= (next & Byte.MAX_VALUE) << shift;
        }
        return value;
    }
}
