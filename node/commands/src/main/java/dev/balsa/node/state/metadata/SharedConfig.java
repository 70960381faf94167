package dev.balsa.node.state.metadata;

import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespArrays;
import dev.balsa.proto.resp.RespWriter;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The settings that CONFIG SET has changed for the whole cluster. The nodes interpret them. Immutable.
 *
 * @param version counts the changes
 * @param values by the name of the directive
 */
public record SharedConfig(long version, SortedMap<String, Value> values) {
    public static final SharedConfig NONE = new SharedConfig(0, new TreeMap<>());

    /**
     * @param version the version that has set the value
     * @param text the value with one char per byte (ISO 8859-1)
     */
    public record Value(long version, String text) {}

    public SharedConfig {
        values = Collections.unmodifiableSortedMap(new TreeMap<>(values));
    }

    /** Returns the next version, in which some values are set and others removed. */
    public SharedConfig with(SortedMap<String, String> set, List<String> removed) {
        TreeMap<String, Value> all = new TreeMap<>(values);
        set.forEach((name, text) -> all.put(name, new Value(version + 1, text)));
        removed.forEach(all::remove);
        return new SharedConfig(version + 1, all);
    }

    /** Encodes the settings as a RESP array: the version, then the name, version and text of each value. */
    public byte[] toBytes() {
        RespWriter out = new RespWriter(256);
        out.array(1 + 3L * values.size());
        out.bulk(version);
        values.forEach((name, value) -> {
            out.bulk(name.getBytes(StandardCharsets.ISO_8859_1));
            out.bulk(value.version);
            out.bulk(value.text.getBytes(StandardCharsets.ISO_8859_1));
        });
        return out.copy();
    }

    /** @throws IllegalArgumentException if the bytes were not produced by {@link #toBytes} */
    public static SharedConfig of(byte[] bytes) {
        Args words = new Args();
        if (bytes.length == 0
                || RespArrays.decode(bytes, 0, bytes.length, words) != bytes.length
                || words.count() % 3 != 1) {
            throw new IllegalArgumentException("malformed cluster settings");
        }
        TreeMap<String, Value> values = new TreeMap<>();
        for (int i = 1; i < words.count(); i += 3) {
            values.put(words.text(i), new Value(words.number(i + 1), words.text(i + 2)));
        }
        return new SharedConfig(words.number(0), values);
    }
}
