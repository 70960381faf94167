package dev.balsa.proto.internal;

import dev.balsa.proto.resp.RespReply;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * A reply to BALSA STATUS, or a part of one, as maps, lists, strings and numbers. A missing field is empty or 0.
 *
 * @param fields of the node
 */
public record NodeReport(Map<String, Object> fields) {
    public static NodeReport of(byte[] reply) {
        return of(RespReply.parse(reply));
    }

    public static NodeReport of(RespReply reply) {
        return new NodeReport(map(plain(reply)));
    }

    /** Returns whether the field exists; older releases report fewer fields. */
    public boolean has(String name) {
        return fields.containsKey(name);
    }

    public String text(String name) {
        return String.valueOf(fields.getOrDefault(name, ""));
    }

    public long number(String name) {
        return fields.get(name) instanceof Long value ? value : 0;
    }

    /** The group replicas on that node. */
    public List<NodeReport> groups() {
        return list("groups");
    }

    public List<NodeReport> list(String name) {
        List<NodeReport> reports = new ArrayList<>();
        if (fields.get(name) instanceof List<?> items) {
            items.forEach(item -> reports.add(new NodeReport(map(item))));
        }
        return reports;
    }

    public static Map<String, Object> map(Object value) {
        Map<String, Object> fields = new LinkedHashMap<>();
        if (value instanceof Map<?, ?> entries) {
            entries.forEach((name, field) -> fields.put(String.valueOf(name), field));
        } else if (value instanceof List<?> pairs) { // RESP2 has no maps.
            for (int i = 0; i + 1 < pairs.size(); i += 2) {
                fields.put(String.valueOf(pairs.get(i)), pairs.get(i + 1));
            }
        }
        return fields;
    }

    public static Object plain(RespReply reply) {
        return switch (reply) {
            case RespReply.Map(List<RespReply> keysAndValues) -> {
                Map<String, Object> fields = new LinkedHashMap<>();
                for (int i = 0; i + 1 < keysAndValues.size(); i += 2) {
                    fields.put(String.valueOf(plain(keysAndValues.get(i))), plain(keysAndValues.get(i + 1)));
                }
                yield fields;
            }
            case RespReply.Array(List<RespReply> items) ->
                items.stream().map(NodeReport::plain).toList();
            case RespReply.Int(long value) -> value;
            case RespReply.Bulk bulk -> bulk.text();
            case RespReply.Simple(String text) -> text;
            default -> reply.toString();
        };
    }
}
