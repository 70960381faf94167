package dev.balsa.node.status;

import dev.balsa.proto.internal.PlainValues;
import dev.balsa.proto.internal.RecordCodec;
import dev.balsa.proto.log.ClusterVersion;
import dev.balsa.proto.resp.RespWriter;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** Builds the status of a node from only those fields that matter to a test. */
public final class Statuses {
    private Statuses() {}

    /** The node runs this release at its newest cluster version, unless the fields say otherwise. */
    public static NodeStatus of(Map<String, ?> fields) {
        Map<String, Object> all = complete(NodeStatus.class, fields);
        List.of("level", "level-max").forEach(name -> all.putIfAbsent(name, (long) ClusterVersion.NEWEST.number()));
        return RecordCodec.decode(NodeStatus.class, all);
    }

    /** Returns the reply to BALSA STATUS. */
    public static byte[] reply(Map<String, ?> fields) {
        RespWriter reply = new RespWriter(1024);
        RecordCodec.write(reply, of(fields));
        return reply.copy();
    }

    private static Map<String, Object> complete(Class<?> type, Object given) {
        Map<String, Object> fields = PlainValues.map(given);
        for (RecordComponent component : type.getRecordComponents()) {
            String name = component.getName().replaceAll("[A-Z]", "-$0").toLowerCase(Locale.ROOT);
            if (component.getGenericType() instanceof ParameterizedType generic
                    && generic.getActualTypeArguments()[0] instanceof Class<?> nested
                    && nested.isRecord()) {
                fields.computeIfPresent(
                        name,
                        (_, value) -> value instanceof List<?> items
                                ? items.stream()
                                        .map(item -> complete(nested, item))
                                        .toList()
                                : complete(nested, value));
            }
            if (!component.isAnnotationPresent(RecordCodec.Added.class) && component.getType() != Optional.class) {
                fields.putIfAbsent(
                        name,
                        component.getType() == List.class
                                ? List.of()
                                : component.getType().isPrimitive() ? "0" : "");
            }
        }
        return fields;
    }
}
