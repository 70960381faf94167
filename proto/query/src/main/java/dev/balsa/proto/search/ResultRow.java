package dev.balsa.proto.search;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * A document or a group in a result.
 *
 * @param key empty for a group
 * @param distance the distance of a nearest neighbor, and otherwise 0
 * @param sortKey the value of the SORTBY field of FT.SEARCH
 * @param fields in the order of the reply; changed by the steps of an aggregation
 */
public record ResultRow(String key, double score, double distance, Value sortKey, Map<String, Value> fields) {
    /** The field of a row that holds the payload of its document. */
    public static final String PAYLOAD = "\0payload";

    /** Orders keys that end with a number by that number. */
    public static final Comparator<String> SHORTEST_FIRST =
            Comparator.comparingInt(String::length).thenComparing(Comparator.naturalOrder());

    public static ResultRow of(Map<String, Value> fields) {
        return new ResultRow("", 0, 0, Value.NIL, fields);
    }

    /** Returns the value with which steps compute. */
    public Value get(String field) {
        return fields.getOrDefault(field, Value.NIL).computed();
    }

    /** Estimates the size on the heap. */
    public long heapBytes() {
        long bytes = 200L + key.length();
        for (Value value : fields.values()) {
            bytes += 48 + value.heapBytes();
        }
        return bytes;
    }

    /** Returns the row with only some of its fields. */
    ResultRow with(Collection<String> names) {
        Map<String, Value> kept = new LinkedHashMap<>();
        names.forEach(name -> kept.put(name, get(name)));
        return new ResultRow(key, score, distance, sortKey, kept);
    }

    public byte[] toBytes() {
        return toValue().toBytes((int) heapBytes());
    }

    /** Reads what {@link #toBytes} has returned. */
    public static ResultRow of(byte[] bytes) {
        return of(Value.read(ByteBuffer.wrap(bytes)));
    }

    Value toValue() {
        List<Value> items = new ArrayList<>(List.of(Value.of(key), Value.of(score), Value.of(distance), sortKey));
        fields.forEach((name, value) -> items.addAll(List.of(Value.of(name), value)));
        return new Value.Items(items);
    }

    static ResultRow of(Value encoded) {
        List<Value> items = encoded.items();
        Map<String, Value> fields = new LinkedHashMap<>();
        for (int i = 4; i < items.size(); i += 2) {
            fields.put(items.get(i).text(), items.get(i + 1));
        }
        return new ResultRow(
                items.get(0).text(), items.get(1).number(), items.get(2).number(), items.get(3), fields);
    }
}
