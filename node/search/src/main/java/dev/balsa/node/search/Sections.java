package dev.balsa.node.search;

import dev.balsa.node.engine.value.OrderedMap;
import dev.balsa.proto.search.Letters;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/*
 * A section:     field | span | words | terms | length | fingerprint | length | terms        The numbers are varints.
 */

/** The terms of a document, by the fields in ascending order. Immutable. */
record Sections(List<Section> all) {
    static final Sections NONE = new Sections(List.of());

    private static final int HEAD_MAX_BYTES = 30;

    /** Reads the result of {@link #toBytes}, which the terms then share. */
    static Sections of(byte[] bytes) {
        List<Section> all = new ArrayList<>();
        for (ByteBuffer in = ByteBuffer.wrap(bytes); in.hasRemaining(); ) {
            int field = Terms.readVarint(in);
            int span = Terms.readVarint(in);
            int words = Terms.readVarint(in);
            int size = Terms.readVarint(in);
            byte[] fingerprint = new byte[Terms.readVarint(in)];
            in.get(fingerprint);
            int length = Terms.readVarint(in);
            all.add(new Section(
                    field, new Terms(in.slice(in.position(), length), size), span, words, Letters.of(fingerprint)));
            in.position(in.position() + length);
        }
        return new Sections(all);
    }

    ByteBuffer toBytes() {
        ByteBuffer out = ByteBuffer.allocate(all.stream()
                .mapToInt(one -> HEAD_MAX_BYTES
                        + one.fingerprint().length()
                        + one.terms().bytes().remaining())
                .sum());
        for (Section one : all) {
            for (int number : new int[] {
                one.field(),
                one.span(),
                one.words(),
                one.terms().size(),
                one.fingerprint().length()
            }) {
                OrderedMap.writeVarint(out, number);
            }
            out.put(Letters.bytes(one.fingerprint()));
            OrderedMap.writeVarint(out, one.terms().bytes().remaining());
            out.put(one.terms().bytes());
        }
        return out.flip();
    }

    @Nullable
    Section find(int field) {
        return all.stream().filter(one -> one.field() == field).findAny().orElse(null);
    }

    int termCount() {
        return all.stream().mapToInt(one -> one.terms().size()).sum();
    }

    /** Returns the terms of some fields, with positions that count from the start of the document. */
    Stream<Term> terms(List<Integer> fields) {
        Stream.Builder<Stream<Term>> parts = Stream.builder();
        int position = 0;
        for (Section one : all) {
            if (fields.contains(one.field())) {
                parts.add(one.terms().from(position).filter(term -> term.field() == one.field()));
            }
            position += one.span();
        }
        return parts.build().flatMap(part -> part);
    }

    /** Updates the entries of a document that had other sections before. An equal section costs no lookup. */
    void replace(Sections before, int document, OrderedMap entries) {
        Map<Integer, Terms> old = new TreeMap<>();
        before.all.forEach(one -> old.put(one.field(), one.terms()));
        for (Section one : all) {
            Terms earlier = old.remove(one.field());
            if (earlier == null || !earlier.bytes().equals(one.terms().bytes())) {
                one.terms().replace(earlier == null ? new Terms() : earlier, document, entries);
            }
        }
        old.values().forEach(earlier -> new Terms().replace(earlier, document, entries));
    }
}
