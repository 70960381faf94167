package dev.balsa.node.search;

import dev.balsa.node.engine.value.OrderedMap;
import dev.balsa.proto.search.Letters;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/*
 * A section:     field | span | words | size of the terms | size of the text | fingerprint | terms | text
 *
 * The numbers are varints, and one with their length precedes each of the last three parts.
 */

/** The terms of a document, by the fields in ascending order. Immutable. */
record Sections(List<Section> all) {
    static final Sections NONE = new Sections(List.of());

    private static final int HEAD_MAX_BYTES = 40;

    /** Reads the result of {@link #toBytes}, which the terms then share. */
    static Sections of(byte[] bytes) {
        List<Section> all = new ArrayList<>();
        for (ByteBuffer in = ByteBuffer.wrap(bytes); in.hasRemaining(); ) {
            int field = Terms.readVarint(in);
            int span = Terms.readVarint(in);
            int words = Terms.readVarint(in);
            int terms = Terms.readVarint(in);
            int text = Terms.readVarint(in);
            byte[] fingerprint = new byte[Terms.readVarint(in)];
            in.get(fingerprint);
            all.add(new Section(
                    field,
                    new Terms(readPart(in), terms),
                    new Text(readPart(in), text),
                    span,
                    words,
                    Letters.of(fingerprint)));
        }
        return new Sections(all);
    }

    private static ByteBuffer readPart(ByteBuffer in) {
        int length = Terms.readVarint(in);
        in.position(in.position() + length);
        return in.slice(in.position() - length, length);
    }

    ByteBuffer toBytes() {
        int most = 0;
        for (Section one : all) {
            most += HEAD_MAX_BYTES
                    + one.fingerprint().length()
                    + one.terms().bytes().remaining()
                    + one.text().bytes().remaining();
        }
        ByteBuffer out = ByteBuffer.allocate(most);
        for (Section one : all) {
            for (int number : new int[] {
                one.field(),
                one.span(),
                one.words(),
                one.terms().size(),
                one.text().size()
            }) {
                OrderedMap.writeVarint(out, number);
            }
            writePart(ByteBuffer.wrap(Letters.bytes(one.fingerprint())), out);
            writePart(one.terms().bytes(), out);
            writePart(one.text().bytes().duplicate(), out);
        }
        return out.flip();
    }

    private static void writePart(ByteBuffer part, ByteBuffer out) {
        OrderedMap.writeVarint(out, part.remaining());
        out.put(part);
    }

    @Nullable
    Section find(int field) {
        return all.stream().filter(one -> one.field() == field).findAny().orElse(null);
    }

    int termCount() {
        int count = 0;
        for (Section one : all) {
            count += one.terms().size() + one.text().size();
        }
        return count;
    }

    /** Visits the positions of some terms, which are in ascending order, from the start of the document. */
    void forEachPosition(int[] terms, IntConsumer visitor) {
        int position = 0;
        for (Section one : all) {
            one.text().forEachPosition(terms, position, visitor);
            position += one.span();
        }
    }

    /** Updates the entries and the postings of a document that had other sections. An equal one costs no lookup. */
    void replace(Sections before, int document, OrderedMap entries, TextIndex texts) {
        Map<Integer, Section> old = new TreeMap<>();
        before.all.forEach(one -> old.put(one.field(), one));
        Section none = Section.of(0, new Terms());
        for (Section one : all) {
            Section earlier = old.remove(one.field());
            replace(earlier == null ? none : earlier, one, document, entries, texts);
        }
        old.values().forEach(earlier -> replace(earlier, none, document, entries, texts));
    }

    private static void replace(Section before, Section after, int document, OrderedMap entries, TextIndex texts) {
        if (!before.terms().bytes().equals(after.terms().bytes())) {
            after.terms().replace(before.terms(), document, entries);
        }
        if (!before.text().equals(after.text())) {
            texts.replace(document, before.text(), after.text());
        }
    }
}
