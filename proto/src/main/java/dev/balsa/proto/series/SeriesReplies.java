package dev.balsa.proto.series;

import dev.balsa.proto.resp.RedisDouble;
import dev.balsa.proto.resp.RespWriter;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The parts that the replies of time series commands share. Text has one char for each byte. Stateless. */
public final class SeriesReplies {
    private SeriesReplies() {}

    public static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.ISO_8859_1);
    }

    public static void sample(long time, double value, RespWriter out) {
        out.array(2);
        out.integer(time);
        value(value, out);
    }

    public static void value(double value, RespWriter out) {
        if (out.protocol() == 3) {
            out.real(value);
        } else {
            out.simple(Double.isNaN(value) ? "NaN" : RedisDouble.text(value));
        }
    }

    /** Begins a map in RESP3, and an array with one array for each entry in RESP2. */
    public static void beginEntries(int count, RespWriter out) {
        if (out.protocol() == 3) {
            out.map(count);
        } else {
            out.array(count);
        }
    }

    /** Begins an entry that has several values. */
    public static void beginEntry(String key, int values, RespWriter out) {
        if (out.protocol() == 3) {
            out.bulk(bytes(key));
            out.array(values);
        } else {
            out.array(1L + values);
            out.bulk(bytes(key));
        }
    }

    /** @param labels alternating names and values */
    public static void labels(List<String> labels, RespWriter out) {
        beginEntries(labels.size() / 2, out);
        for (int i = 0; i < labels.size(); i += 2) {
            label(labels.get(i), labels.get(i + 1), out);
        }
    }

    static void label(String name, @Nullable String value, RespWriter out) {
        if (out.protocol() == 2) {
            out.array(2);
        }
        out.bulk(bytes(name));
        if (value == null) {
            out.nil();
        } else {
            out.bulk(bytes(value));
        }
    }

    /** Writes a map with one list, which only RESP3 has. */
    public static void metadata(String name, List<String> items, RespWriter out) {
        out.map(1);
        out.bulk(name);
        out.array(items.size());
        items.forEach(item -> out.bulk(bytes(item)));
    }
}
