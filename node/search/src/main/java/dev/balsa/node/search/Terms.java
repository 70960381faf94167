package dev.balsa.node.search;

import dev.balsa.node.engine.value.OrderedMap;
import dev.balsa.proto.search.Letters;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/*
 * A term:     field | step of the position | text length | text          The three numbers are varints.
 */

/** The terms of a field in the order of their positions, packed so that a long text needs no object per word. */
final class Terms {
    private static final int HEAD_MAX_BYTES = 13;
    private static final int GROWTH_MIN_BYTES = 64;
    private static final int BATCH_TERMS = 16_384;

    private ByteBuffer packed;
    private int size;
    private int position;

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
            packed = ByteBuffer.allocate(packed.capacity() + Math.max(most + GROWTH_MIN_BYTES, packed.capacity() / 2))
                    .put(packed.flip());
        }
        OrderedMap.writeVarint(packed, term.field());
        OrderedMap.writeVarint(packed, term.position() - position);
        OrderedMap.writeVarint(packed, term.text().length());
        packed.put(Letters.bytes(term.text()));
        position = term.position();
        size++;
    }

    ByteBuffer bytes() {
        return packed.slice(0, packed.position());
    }

    int size() {
        return size;
    }

    /** Returns the terms, with a number added to their positions. */
    Stream<Term> from(int start) {
        return StreamSupport.stream(Spliterators.spliterator(iterator(start), size, Spliterator.ORDERED), false);
    }

    private Iterator<Term> iterator(int start) {
        ByteBuffer in = bytes();
        return new Iterator<>() {
            private int at = start;

            @Override
            public boolean hasNext() {
                return in.hasRemaining();
            }

            @Override
            public Term next() {
                int field = readVarint(in);
                at += readVarint(in);
                int length = readVarint(in);
                String text =
                        new String(in.array(), in.arrayOffset() + in.position(), length, StandardCharsets.ISO_8859_1);
                in.position(in.position() + length);
                return new Term(field, text, at);
            }
        };
    }

    /** Sets the number of occurrences of each term in the entries of a document, which had other terms before. */
    void replace(Terms before, int document, OrderedMap entries) {
        if (size + before.size > BATCH_TERMS) {
            replaceInBatches(before, document, entries);
            return;
        }
        Map<Term, Integer> old = nextBatch(before.iterator(0));
        nextBatch(iterator(0)).forEach((term, count) -> {
            if (!count.equals(old.remove(term))) {
                entries.put(term.key(document), count);
            }
        });
        old.keySet().forEach(term -> entries.remove(term.key(document)));
    }

    private void replaceInBatches(Terms before, int document, OrderedMap entries) {
        for (Iterator<Term> old = before.iterator(0); old.hasNext(); ) {
            nextBatch(old).keySet().stream()
                    .map(term -> term.key(document))
                    .filter(key -> entries.get(key) != OrderedMap.ABSENT)
                    .forEach(entries::remove);
        }
        for (Iterator<Term> added = iterator(0); added.hasNext(); ) {
            nextBatch(added).forEach((term, count) -> {
                byte[] key = term.key(document);
                int earlier = entries.get(key);
                entries.put(key, earlier == OrderedMap.ABSENT ? count : earlier + count);
            });
        }
    }

    /** Counts occurrences until a limited number of different terms is reached. The positions in the result are 0. */
    private static Map<Term, Integer> nextBatch(Iterator<Term> terms) {
        Map<Term, Integer> counts = new LinkedHashMap<>();
        while (terms.hasNext() && counts.size() < BATCH_TERMS) {
            Term term = terms.next();
            counts.merge(new Term(term.field(), term.text(), 0), 1, Integer::sum);
        }
        return counts;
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
