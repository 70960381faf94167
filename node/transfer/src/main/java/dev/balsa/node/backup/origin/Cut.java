package dev.balsa.node.backup.origin;

import dev.balsa.node.backup.Origin;
import java.time.Instant;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** A consistent cut: the last log index of each group at a time. */
public record Cut(long millis, SortedMap<Integer, Long> indexes) {
    /** @throws NumberFormatException if the text was not produced by {@link #text} */
    public static Cut parse(String text) {
        int colon = Math.max(0, text.indexOf(':'));
        return new Cut(Long.parseLong(text.substring(0, colon)), byGroup(text.substring(colon + 1)));
    }

    static SortedMap<Integer, Long> byGroup(String text) {
        SortedMap<Integer, Long> values = new TreeMap<>();
        for (String pair : text.split(",", -1)) {
            int sign = Math.max(0, pair.indexOf('='));
            values.put(Integer.valueOf(pair.substring(0, sign)), Long.valueOf(pair.substring(sign + 1)));
        }
        return values;
    }

    static String textOf(SortedMap<Integer, Long> values) {
        return values.entrySet().stream()
                .map(pair -> pair.getKey() + "=" + pair.getValue())
                .collect(Collectors.joining(","));
    }

    /** Returns a text such as {@code 1766239400123:0=18234,1=99120}. */
    public String text() {
        return millis + ":" + textOf(indexes);
    }

    /** Returns whether this cut has all entries of another. The metadata group orders cuts with different groups. */
    boolean includes(Cut other) {
        return indexes.entrySet().stream()
                .allMatch(own -> own.getValue() >= other.indexes.getOrDefault(own.getKey(), 0L));
    }

    Origin.Mark mark(List<String> users) {
        return new Origin.Mark(text(), Instant.ofEpochMilli(millis), textOf(indexes), users);
    }
}
