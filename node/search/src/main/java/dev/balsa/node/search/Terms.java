package dev.balsa.node.search;

import dev.balsa.node.engine.value.OrderedMap;
import dev.balsa.proto.search.Letters;
import java.nio.ByteBuffer;
import java.util.function.Consumer;

/*
 * A term:     field | text length | text          The two numbers are varints.
 */

/** The tags, numbers or places of a field, packed so that a long array needs no object per value. */
final class Terms {
    private static final int HEAD_MAX_BYTES = 8;

    private ByteBuffer packed;
    private int size;

    Terms() {
        packed = ByteBuffer.allocate(0);
    }

    /** Reads the result of {@link #bytes}. No terms may be added. */
    Terms(ByteBuffer bytes, int size) {
        this.packed = bytes.position(bytes.limit());
        this.size = size;
    }

    void add(Term term) {
        int most = HEAD_MAX_BYTES + term.text().length();
        if (packed.remaining() < most) {
            packed = ByteBuffer.allocate(packed.capacity() + Math.max(most, packed.capacity() / 2))
                    .put(packed.flip());
        }
        OrderedMap.writeVarint(packed, term.field());
        OrderedMap.writeVarint(packed, term.text().length());
        packed.put(Letters.bytes(term.text()));
        size++;
    }

    ByteBuffer bytes() {
        return packed.slice(0, packed.position());
    }

    int size() {
        return size;
    }

    private void forEach(Consumer<Term> visitor) {
        for (ByteBuffer in = bytes(); in.hasRemaining(); ) {
            int field = readVarint(in);
            byte[] text = new byte[readVarint(in)];
            in.get(text);
            visitor.accept(new Term(field, Letters.of(text)));
        }
    }

    /** Updates the entries of a document that had other terms before. */
    void replace(Terms before, int document, OrderedMap entries) {
        before.forEach(term -> entries.remove(term.key(document)));
        forEach(term -> entries.put(term.key(document), 0));
    }

    static int readVarint(ByteBuffer in) {
        int value = 0;
        for (int shift = 0, next = -1; next < 0; shift += 7) {
            next = in.get();
            value |= (next & Byte.MAX_VALUE) << shift;
        }
        return value;
    }
}
