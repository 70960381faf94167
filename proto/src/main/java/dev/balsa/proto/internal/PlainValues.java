package dev.balsa.proto.internal;

import dev.balsa.proto.resp.RespReply;
import dev.balsa.proto.resp.RespWriter;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Converts between RESP replies and maps, lists, strings and numbers. Stateless. */
public final class PlainValues {
    private PlainValues() {}

    /** Any other kind of reply becomes its description. */
    public static Object of(RespReply reply) {
        return switch (reply) {
            case RespReply.Map(List<RespReply> pairs) -> map(of(new RespReply.Array(pairs)));
            case RespReply.Array(List<RespReply> items) ->
                items.stream().map(PlainValues::of).toList();
            case RespReply.Int(long value) -> value;
            case RespReply.Bulk(byte[] bytes) -> new String(bytes, StandardCharsets.UTF_8);
            case RespReply.Simple(String text) -> text;
            default -> reply.toString();
        };
    }

    /** Returns the entries of a map, which RESP2 sends as a list. Any other value has none. */
    public static Map<String, Object> map(Object value) {
        Map<String, Object> fields = new LinkedHashMap<>();
        if (value instanceof Map<?, ?> entries) {
            entries.forEach((name, field) -> fields.put(String.valueOf(name), field));
        } else if (value instanceof List<?> pairs) {
            for (int i = 0; i + 1 < pairs.size(); i += 2) {
                fields.put(String.valueOf(pairs.get(i)), pairs.get(i + 1));
            }
        }
        return fields;
    }

    public static void write(RespWriter reply, Object value) {
        switch (value) {
            case Map<?, ?> fields -> {
                reply.map(fields.size());
                fields.forEach((name, field) -> {
                    write(reply, name);
                    write(reply, field);
                });
            }
            case List<?> items -> {
                reply.array(items.size());
                items.forEach(item -> write(reply, item));
            }
            case Number number -> reply.integer(number.longValue());
            default -> reply.bulk(value.toString());
        }
    }
}
