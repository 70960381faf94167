package dev.balsa.node.admin;

import dev.balsa.node.change.AdminRouter;
import dev.balsa.node.change.Change;
import dev.balsa.node.change.ChangeRequest;
import dev.balsa.node.change.Refusal;
import dev.balsa.node.cluster.ClusterCommands;
import dev.balsa.node.cluster.TopologyView;
import dev.balsa.proto.error.UserError;
import dev.balsa.proto.internal.InternalCommand;
import dev.balsa.proto.internal.RecordCodec;
import dev.balsa.proto.resp.Args;
import java.util.List;
import java.util.function.Function;

/**
 * The commands that call the administration service: BALSA CHANGE, and CLUSTER FAILOVER and FORGET, with which Redis'
 * own tools change a cluster. Thread-safe.
 */
public record ClusterAdminCommands(TopologyView view, AdminRouter admin) {
    public List<AdminRow> table() {
        return List.of(
                new AdminRow(InternalCommand.CHANGE, this::change),
                new AdminRow("cluster|failover", this::failover),
                new AdminRow("cluster|forget", this::forget));
    }

    private void change(AdminCall call) {
        Args args = call.args().copy();
        call.answerFrom(reply -> RecordCodec.write(reply, admin.serve(ChangeRequest.of(args))));
    }

    // CLUSTER FAILOVER [FORCE | TAKEOVER]
    private void failover(AdminCall call) {
        boolean known = call.args().count() == 2
                || call.args().count() == 3 && List.of("force", "takeover").contains(call.word(2));
        List<Integer> followed = new ClusterCommands(view).followed();
        if (call.lacksCluster(view)) {
            return;
        }
        if (!known) {
            call.syntaxError();
        } else if (view.leaders().leadsAny(view.nodeId()) || view.map().nodes().size() == 1) {
            call.reply().error("ERR You should send CLUSTER FAILOVER to a replica");
        } else if (followed.isEmpty()) {
            call.reply().error("ERR no leader to take over from: this node's groups elect one automatically");
        } else {
            apply(
                    call,
                    new Change.PreferLeader(followed, view.nodeId()),
                    refusal -> RedisWording.ofFailover(refusal, view.map().name(view.nodeId())));
        }
    }

    // CLUSTER FORGET node-id, which redis-cli sends to each remaining node.
    private void forget(AdminCall call) {
        String id = call.args().text(2);
        if (call.lacksCluster(view)) {
            return;
        }
        if (id.equals(view.nodeId())) {
            call.reply().error("ERR I tried hard but I can't forget myself...");
        } else if (view.leaders().isGone(id)) {
            call.reply().ok();
        } else if (view.map().node(id) == null) {
            call.reply().error("ERR Unknown node " + id);
        } else {
            apply(call, new Change.RemoveNode(id, true), RedisWording::ofForget);
        }
    }

    private void apply(AdminCall call, Change change, Function<Refusal, UserError> wording) {
        call.answerFrom(reply -> {
            try {
                admin.apply(change);
            } catch (Refusal refusal) {
                throw wording.apply(refusal);
            }
            reply.ok();
        });
    }
}
