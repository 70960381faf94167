package dev.balsa.node.admin;

import dev.balsa.node.health.HealthQuery;
import dev.balsa.proto.internal.InternalCommand;
import dev.balsa.proto.internal.PlainValues;

/** BALSA HEALTH: the verdict of {@code balsa status}, as this node sees the cluster. Immutable. */
record HealthCommand(HealthQuery health) {

    AdminRow row() {
        return new AdminRow(
                InternalCommand.HEALTH,
                call -> call.answerWith(
                        health.verdict(), (reply, verdict) -> PlainValues.write(reply, verdict.fields())));
    }
}
