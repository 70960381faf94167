package dev.balsa.node.admin;

import dev.balsa.node.client.ClusterReport;
import dev.balsa.node.client.ReplicaHealth;
import dev.balsa.node.cluster.ClusterCommands;
import dev.balsa.node.cluster.MapChange;
import dev.balsa.node.cluster.TopologyView;
import dev.balsa.node.controller.MetadataStore;
import dev.balsa.node.controller.NodeStatusClient;
import dev.balsa.node.state.metadata.ClusterMetadata;
import dev.balsa.node.state.metadata.PlacementPolicy;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.internal.NodeReport;
import java.io.IOException;
import java.util.List;
import java.util.Map;

/**
 * CLUSTER FAILOVER and FORGET, with which Redis' own tools change a cluster. They make the same changes as {@code
 * balsa cluster}, and refuse unsafe ones. Thread-safe.
 */
public record ClusterAdminCommands(TopologyView view, MetadataStore metadata, NodeStatusClient nodes) {
    private static final int TRIES = 8;

    // CLUSTER FAILOVER [FORCE | TAKEOVER]
    public void failover(AdminCall call) {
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
            call.answerFrom(reply -> {
                lead(followed);
                reply.ok();
            });
        }
    }

    private void lead(List<Integer> followed) throws IOException, InterruptedException {
        answers().forEach((node, status) -> {
            if (!status.has("wishes")) {
                throw new IllegalStateException(view.map().name(node) + " runs an older release that does not"
                        + " support this: upgrade it first, or send FAILOVER TO HOST PORT to the master");
            }
        });
        for (int i = 0; i < TRIES; i++) {
            ClusterMetadata now = metadata.readRetrying();
            PlacementPolicy policy = now.groups().policy();
            if (policy.drained().contains(view.nodeId())) {
                throw new IllegalStateException("this node is drained and cannot lead. Undo the drain first: balsa"
                        + " cluster drain " + view.map().name(view.nodeId()) + " --undo");
            }
            for (int group : followed) {
                policy = policy.lead(group, view.nodeId());
            }
            if (policy.equals(now.groups().policy())
                    || metadata.compareAndSet(now.groups().with(policy))) {
                return;
            }
        }
        throw new IOException("the cluster is being changed concurrently: try again");
    }

    // CLUSTER FORGET node-id, which redis-cli sends to each remaining node.
    public void forget(AdminCall call) {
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
            call.answerFrom(reply -> {
                forget(id);
                reply.ok();
            });
        }
    }

    private void forget(String id) throws IOException, InterruptedException {
        for (int i = 0; i < TRIES; i++) {
            ClusterMetadata now = metadata.readRetrying();
            ClusterMap map = metadata.map(now);
            ClusterMap.Node node = map.node(id);
            if (node == null) {
                return;
            }
            ClusterReport report = ClusterReport.of(map, nodes.status(map.nodes()));
            if (metadata.compareAndSetMap(without(report, node, now.groups().policy()))) {
                return;
            }
        }
        throw new IOException("the cluster is being changed concurrently: try again");
    }

    /** Returns the map without a node that is drained or down, by the rules of {@code balsa cluster remove}. */
    static ClusterMap without(ClusterReport report, ClusterMap.Node node, PlacementPolicy policy) {
        ClusterMap map = report.map();
        if (!policy.drained().contains(node.id()) && report.statusOf(node.id()) != null) {
            long replicas = map.groups().stream()
                    .filter(group -> group.members().contains(node.id()))
                    .count();
            throw new IllegalStateException(map.name(node) + " is alive and has replicas of " + replicas
                    + (replicas == 1 ? " group" : " groups") + ". Drain it first: balsa cluster drain "
                    + map.name(node) + ". Or remove it immediately: balsa cluster remove " + map.name(node));
        }
        String objection = ReplicaHealth.objection(report, node);
        if (objection != null) {
            throw new IllegalStateException(objection);
        }
        return new MapChange.RemoveNode(node.id(), policy.spread(), report.zones()).applyTo(map);
    }

    /** Returns the status of the other nodes that respond, by ID. */
    private Map<String, NodeReport> answers() throws InterruptedException {
        return nodes.status(view.map().nodes().stream()
                .filter(node -> !node.id().equals(view.nodeId()))
                .toList());
    }
}
