package dev.balsa.proto.series;

import dev.balsa.proto.resp.RespWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.LongConsumer;

/**
 * GROUPBY: reduces the series that share the value of a label. They must be added in the order of their keys, so that
 * rounding does not depend on where they are stored. Single use, by one thread.
 */
public final class SeriesGroups {
    private static final int ROW_HEAP_BYTES = 168;
    private static final int SOURCE_HEAP_BYTES = 64;

    private final LabelQuery query;
    private final LabelQuery.Grouping grouping;
    private final RangeQuery range;
    private final LongConsumer heapCheck;
    private final TreeMap<String, Group> groups = new TreeMap<>();
    private long heapBytes;

    /** The series with one value of the label. */
    public final class Group {
        private final List<String> sources = new ArrayList<>();
        private final TreeMap<Long, Accumulator> rows = new TreeMap<>();

        public void add(long time, double value) {
            Accumulator row = rows.get(time);
            if (row == null) {
                spend(ROW_HEAP_BYTES);
                row = new Accumulator();
                rows.put(time, row);
            }
            row.add(time, value);
        }
    }

    /** @param heapCheck throws if the groups may not take this many bytes */
    public SeriesGroups(LabelQuery query, LongConsumer heapCheck) {
        this.query = query;
        this.grouping = Objects.requireNonNull(query.grouping());
        this.range = Objects.requireNonNull(query.range());
        this.heapCheck = heapCheck;
    }

    private void spend(long bytes) {
        heapBytes += bytes;
        heapCheck.accept(heapBytes);
    }

    public String label() {
        return grouping.label();
    }

    /** Adds a series, and returns the receiver of its samples. */
    public Group add(String key, String labelValue) {
        spend(SOURCE_HEAP_BYTES + (long) key.length() + (groups.containsKey(labelValue) ? 0 : labelValue.length()));
        Group group = groups.computeIfAbsent(labelValue, _ -> new Group());
        group.sources.add(key);
        return group;
    }

    public void reply(RespWriter out) {
        SeriesReplies.beginEntries(groups.size(), out);
        groups.forEach((value, group) -> {
            String reducer = grouping.reducer().lowerCase();
            SeriesReplies.beginEntry(label() + "=" + value, out.protocol() == 3 ? 4 : 2, out);
            if (out.protocol() == 3) {
                query.writeLabels(List.of(label(), value), out);
                SeriesReplies.metadata("reducers", List.of(reducer), out);
                SeriesReplies.metadata("sources", group.sources, out);
            } else {
                query.writeLabels(
                        List.of(label(), value, "__reducer__", reducer, "__source__", String.join(",", group.sources)),
                        out);
            }
            writeRows(range.isReverse() ? group.rows.descendingMap() : group.rows, out);
        });
    }

    private void writeRows(SortedMap<Long, Accumulator> rows, RespWriter out) {
        Aggregator reducer = grouping.reducer();
        out.array(Math.min(rows.size(), range.count()));
        rows.entrySet().stream().limit(range.count()).forEach(row -> {
            boolean isUndefined = reducer == Aggregator.SUM && !row.getValue().hasInput(reducer);
            SeriesReplies.sample(
                    row.getKey(), isUndefined ? Double.NaN : row.getValue().result(reducer), out);
        });
    }
}
