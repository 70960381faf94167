package dev.balsa.node.admin;

import dev.balsa.node.replica.ReplicaRegistry;
import dev.balsa.proto.internal.InternalCommand;
import dev.balsa.proto.slot.Slots;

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
                                    group.between(_ -> group.load().heat(group.heldSlots(), share)), (reply, heat) -> {
                                        reply.map(4);
                                        reply.entry("hottest", heat.hottest());
                                        reply.entry("percent", Math.round(heat.share() * 100));
                                        reply.entry("key", heat.key().replaceAll("[^!-~]", "?"));
                                        reply.entry("slots", Slots.text(heat.slots()));
                                    }),
                            () -> call.reply().error("ERR this node has no replica of that group"));
        });
    }
}
