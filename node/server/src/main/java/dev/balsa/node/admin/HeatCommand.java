package dev.balsa.node.admin;

import dev.balsa.node.controller.balance.SlotHeat;
import dev.balsa.node.replica.ReplicaRegistry;
import dev.balsa.proto.internal.InternalCommand;
import dev.balsa.proto.internal.RecordCodec;

/** BALSA HEAT, which the load balancer uses to find busy slots. */
public final class HeatCommand {
    private HeatCommand() {}

    /** BALSA HEAT group percent: the hottest slot of a local replica, and slots that carry that share of its load. */
    public static AdminRow row(ReplicaRegistry hosted) {
        return new AdminRow(InternalCommand.HEAT, call -> {
            long id = call.args().number(2);
            double share = call.args().number(3) / 100.0;
            hosted.find(id)
                    .ifPresentOrElse(
                            group -> call.answerWith(
                                    group.between(_ -> group.load().heat(group.heldSlots(), share)),
                                    (reply, heat) -> RecordCodec.write(
                                            reply,
                                            new SlotHeat(
                                                    heat.hottest(),
                                                    Math.round(heat.share() * 100),
                                                    heat.key().replaceAll("[^!-~]", "?"),
                                                    heat.slots()))),
                            () -> call.reply().error("ERR this node has no replica of that group"));
        });
    }
}
