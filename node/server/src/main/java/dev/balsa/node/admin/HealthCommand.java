package dev.balsa.node.admin;

import dev.balsa.node.health.HealthQuery;
import dev.balsa.proto.internal.InternalCommand;
import dev.balsa.proto.resp.RespWriter;
import java.util.List;
import java.util.Map;

/** BALSA HEALTH: the verdict of {@code balsa status}, as this node sees the cluster. Immutable. */
record HealthCommand(HealthQuery health) {

    AdminRow row() {
        return new AdminRow(
                InternalCommand.HEALTH,
                call -> call.answerWith(health.verdict(), (reply, verdict) -> write(reply, verdict.fields())));
    }

    private static void write(RespWriter reply, Object value) {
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
