package dev.balsa.proto.series;

import dev.balsa.proto.resp.ReplyBytes;
import dev.balsa.proto.resp.RespWriter;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** Merges the replies of several groups to {@link LabelQuery#ungrouped} into that of one server. Stateless. */
public final class SeriesMerge {
    /**
     * The part of a reply for one series.
     *
     * @param values the position after the key
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Entry(String key, byte[] reply, int start, int values, int end) {}

    private SeriesMerge() {}

    /** @param heapCheck throws if GROUPBY may not take this many bytes */
    public static void merge(LabelQuery query, byte[][] replies, LongConsumer heapCheck, RespWriter out) {
        List<Entry> entries = new ArrayList<>();
        for (byte[] reply : replies) {
            split(reply, entries);
        }
        entries.sort(Comparator.comparing(Entry::key));
        if (query.grouping() != null) {
            SeriesGroups groups = new SeriesGroups(query, heapCheck);
            entries.forEach(entry -> add(entry, groups));
            groups.reply(out);
            return;
        }
        if (query.listsKeys()) {
            out.set(entries.size());
        } else {
            SeriesReplies.beginEntries(entries.size(), out);
        }
        entries.forEach(entry -> out.raw(entry.reply, entry.start, entry.end - entry.start));
    }

    private static void split(byte[] reply, List<Entry> into) {
        int at = ReplyBytes.lineEnd(reply, 0);
        while (at < reply.length) {
            int key = reply[at] == '*' ? ReplyBytes.lineEnd(reply, at) : at;
            int values = ReplyBytes.elementEnd(reply, key);
            int end = end(reply, reply[0] == '%' ? values : at);
            into.add(new Entry(text(reply, key), reply, at, values, end));
            at = end;
        }
    }

    private static void add(Entry entry, SeriesGroups groups) {
        byte[] reply = entry.reply;
        boolean isResp3 = reply[0] == '%';
        int labels = isResp3 ? ReplyBytes.lineEnd(reply, entry.values) : entry.values;
        String value = label(reply, labels, groups.label());
        if (value == null) {
            return;
        }
        SeriesGroups.Group group = groups.add(entry.key, value);
        int samples = isResp3 ? end(reply, end(reply, labels)) : end(reply, labels);
        int at = ReplyBytes.lineEnd(reply, samples);
        while (at < entry.end) {
            int time = ReplyBytes.lineEnd(reply, at);
            int number = ReplyBytes.lineEnd(reply, time);
            at = ReplyBytes.lineEnd(reply, number);
            group.add(
                    ReplyBytes.number(reply, time),
                    parse(new String(reply, number + 1, at - number - 3, StandardCharsets.US_ASCII)));
        }
    }

    private static @Nullable String label(byte[] reply, int labels, String name) {
        int at = ReplyBytes.lineEnd(reply, labels);
        for (long left = ReplyBytes.number(reply, labels); left > 0; left--) {
            int pair = reply[at] == '*' ? ReplyBytes.lineEnd(reply, at) : at;
            int value = ReplyBytes.elementEnd(reply, pair);
            if (text(reply, pair).equals(name)) {
                return text(reply, value);
            }
            at = ReplyBytes.elementEnd(reply, value);
        }
        return null;
    }

    private static double parse(String text) {
        return switch (text) {
            case "nan", "-nan" -> Double.NaN;
            case "inf" -> Double.POSITIVE_INFINITY;
            case "-inf" -> Double.NEGATIVE_INFINITY;
            default -> Double.parseDouble(text);
        };
    }

    /** Returns the position after an element, which may be an array or a map. */
    private static int end(byte[] reply, int from) {
        int at = from;
        for (long left = 1; left > 0; left--) {
            left += reply[at] == '*' ? ReplyBytes.number(reply, at) : 0;
            left += reply[at] == '%' ? 2 * ReplyBytes.number(reply, at) : 0;
            at = ReplyBytes.elementEnd(reply, at);
        }
        return at;
    }

    private static String text(byte[] reply, int at) {
        return new String(ReplyBytes.bulk(reply, at), StandardCharsets.ISO_8859_1);
    }
}
