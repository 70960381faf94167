package dev.balsa.proto.search;

import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * One group's answer to BALSA SEARCH.
 *
 * @param catalog the {@link Catalog#checksum} of the definitions that the group has used
 * @param slots the slots that the answer covers; null if the group still has its first slots
 * @param prefixes the key prefixes of the index
 */
public record Partial(String catalog, @Nullable BitSet slots, List<String> prefixes, Outcome outcome) {
    /** What the group has found. */
    public sealed interface Outcome {}

    public record Refused(String line) implements Outcome {}

    /** The index is not complete yet. */
    public record Building() implements Outcome {}

    /** The search continues in the background. */
    public record Running() implements Outcome {}

    /**
     * The documents, or the intermediate rows of an aggregation, in any order.
     *
     * @param total the number of matches
     * @param nearest the K of a KNN query, whose rows are the group's nearest documents; otherwise {@link #ALL}
     * @param truncated whether the rows are a {@linkplain Batches batch} in order, which more rows follow
     */
    public record Rows(long total, int nearest, List<ResultRow> rows, boolean truncated) implements Outcome {
        public static final int ALL = -1;

        public Rows(long total, int nearest, List<ResultRow> rows) {
            this(total, nearest, rows, false);
        }
    }

    /**
     * Named figures that are added up over the groups: those of FT.INFO, or the statistics that scores depend on.
     *
     * @param words the definition of the index, or the values of FT.TAGVALS
     */
    public record Counts(Map<String, Double> counts, List<String> words) implements Outcome {
        public double get(String name) {
            return counts.getOrDefault(name, 0.0);
        }

        public static Counts sum(List<Counts> all) {
            Map<String, Double> sums = new TreeMap<>();
            all.forEach(part -> part.counts.forEach((name, count) -> sums.merge(name, count, Double::sum)));
            return new Counts(sums, all.getFirst().words);
        }
    }

    /** Estimates the size on the heap, which is usually more than that of {@link #toBytes} or of a reply. */
    public long heapBytes() {
        return 256
                + (outcome instanceof Rows rows
                        ? rows.rows.stream().mapToLong(ResultRow::heapBytes).sum()
                        : 0);
    }

    public byte[] toBytes() {
        Encoder encoder = new Encoder();
        while (encoder.writeNext()) {
            // The rows are written without a pause.
        }
        return encoder.bytes();
    }

    /** Computes {@link #toBytes} one row at a time. Used once. */
    public final class Encoder {
        private final ByteArrayOutputStream bytes = new ByteArrayOutputStream((int) heapBytes());
        private final DataOutputStream out = new DataOutputStream(bytes);
        private final List<ResultRow> rows = outcome instanceof Rows found ? found.rows : List.of();
        private int written = -1;

        /** Returns false if all has been written. */
        public boolean writeNext() {
            try {
                if (written < 0) {
                    new Value.Items(head()).write(rows.size(), out);
                } else {
                    rows.get(written).toValue().write(out);
                }
            } catch (IOException e) {
                throw new UncheckedIOException("in-memory write failed", e);
            }
            return ++written < rows.size();
        }

        public byte[] bytes() {
            return bytes.toByteArray();
        }
    }

    /** Returns the items that precede the rows. */
    private List<Value> head() {
        List<Value> items = new ArrayList<>(List.of(
                Value.of(catalog),
                slots == null ? Value.NIL : Value.of(Letters.of(slots.toByteArray())),
                texts(prefixes)));
        switch (outcome) {
            case Refused(String line) -> items.addAll(List.of(Value.of("refused"), Value.of(line)));
            case Building _ -> items.add(Value.of("building"));
            case Running _ -> items.add(Value.of("running"));
            case Rows(long total, int nearest, var _, boolean truncated) ->
                items.addAll(
                        List.of(Value.of(truncated ? "batch" : "rows"), Value.of((double) total), Value.of(nearest)));
            case Counts(Map<String, Double> counts, List<String> words) -> {
                items.addAll(List.of(Value.of("counts"), texts(words)));
                counts.forEach((name, count) -> items.addAll(List.of(Value.of(name), Value.of(count))));
            }
        }
        return items;
    }

    public static Partial of(byte[] bytes, int offset) {
        List<Value> items = Value.read(ByteBuffer.wrap(bytes).position(offset)).items();
        List<Value> rest = items.subList(4, items.size());
        Outcome outcome = switch (items.get(3).text()) {
            case "refused" -> new Refused(rest.getFirst().text());
            case "building" -> new Building();
            case "running" -> new Running();
            case "rows", "batch" ->
                new Rows(
                        (long) rest.get(0).number(),
                        (int) rest.get(1).number(),
                        rest.stream().skip(2).map(ResultRow::of).toList(),
                        items.get(3).text().equals("batch"));
            default -> {
                Map<String, Double> counts = new TreeMap<>();
                for (int i = 1; i < rest.size(); i += 2) {
                    counts.put(rest.get(i).text(), rest.get(i + 1).number());
                }
                yield new Counts(counts, texts(rest.getFirst()));
            }
        };
        BitSet slots = items.get(1).isNil()
                ? null
                : BitSet.valueOf(Letters.bytes(items.get(1).text()));
        return new Partial(items.getFirst().text(), slots, texts(items.get(2)), outcome);
    }

    private static Value texts(List<String> texts) {
        return new Value.Items(texts.stream().map(Value::of).toList());
    }

    private static List<String> texts(Value texts) {
        return texts.items().stream().map(Value::text).toList();
    }
}
