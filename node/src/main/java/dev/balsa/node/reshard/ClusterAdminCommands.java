package dev.balsa.node.reshard;

import dev.balsa.node.cluster.ClusterCommands;
import dev.balsa.node.cluster.Placement;
import dev.balsa.node.cluster.TopologyView;
import dev.balsa.node.observe.AdminCall;
import dev.balsa.node.replica.HostedGroup;
import dev.balsa.node.state.metadata.ClusterMetadata;
import dev.balsa.node.state.metadata.PlacementPolicy;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.resp.Args;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;

/**
 * CLUSTER FAILOVER and FORGET, with which Redis' own tools change a cluster. They wish here what {@code balsa cluster}
 * does, and what is not safe is not done. Thread-safe.
 */
public final class ClusterAdminCommands {
    private static final int TRIES = 8;
    private static final int ANSWER_MILLIS = 2_000;

    private final TopologyView view;
    private final HostedGroup first;
    private final Groups groups;
    private final BiFunction<String, Args, CompletableFuture<byte[]>> ask;

    /**
     * @param first the group that keeps map and wishes
     * @param ask sends a command to a cluster address
     */
    public ClusterAdminCommands(TopologyView view, HostedGroup first, Groups groups,
            BiFunction<String, Args, CompletableFuture<byte[]>> ask) {
        this.view = view;
        this.first = first;
        this.groups = groups;
        this.ask = ask;
    }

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
            call.reply().error("ERR nobody leads what this node could: its groups elect a leader by themselves");
        } else {
            call.answerFrom(reply -> {
                lead(followed);
                reply.ok();
            });
        }
    }

    private void lead(List<Integer> followed) throws IOException, InterruptedException {
        answers().forEach((node, status) -> {
            if (!status.isEmpty() && !status.contains("\nwishes\r")) {
                throw new IllegalStateException("the node at " + node.clusterAddress() + " runs an older version, which"
                        + " cannot follow: upgrade it first, or send FAILOVER TO HOST PORT to the master");
            }
        });
        for (int i = 0; i < TRIES; i++) {
            ClusterMetadata now = Groups.newest(first);
            PlacementPolicy policy = now.groups().policy();
            if (policy.drained().contains(view.nodeId())) {
                throw new IllegalStateException("this node is drained and leads nothing. Have it lead again first:"
                        + " balsa cluster drain " + address(view.nodeId()) + " --undo");
            }
            for (int group : followed) {
                policy = policy.lead(group, view.nodeId());
            }
            if (policy.equals(now.groups().policy()) || groups.set(now.groups().with(policy))) {
                return;
            }
        }
        throw new IOException("the cluster is being changed by others, too: try again");
    }

    private String address(String node) {
        ClusterMap.Node found = view.map().node(node);
        return found == null ? node : found.clusterAddress();
    }

    /** What each other node says of itself; empty: it does not answer. */
    private Map<ClusterMap.Node, String> answers() throws InterruptedException {
        Map<ClusterMap.Node, CompletableFuture<byte[]>> asked = new HashMap<>();
        for (ClusterMap.Node node : view.map().nodes()) {
            if (!node.id().equals(view.nodeId())) {
                asked.put(node, ask.apply(node.clusterAddress(), Args.of("BALSA", "STATUS")));
            }
        }
        Map<ClusterMap.Node, String> answers = new HashMap<>();
        for (var each : asked.entrySet()) {
            try {
                byte[] answer = Groups.get(each.getValue(), ANSWER_MILLIS);
                answers.put(each.getKey(), new String(answer, StandardCharsets.ISO_8859_1));
            } catch (IOException e) {
                answers.put(each.getKey(), "");
            }
        }
        return answers;
    }

    // CLUSTER FORGET node-id: redis-cli says it to each node that stays.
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
        Map<ClusterMap.Node, String> answers = answers();
        for (int i = 0; i < TRIES; i++) {
            ClusterMetadata now = Groups.newest(first);
            ClusterMap map = groups.map(now);
            ClusterMap.Node node = map.node(id);
            if (node == null) {
                return;
            }
            if (!now.groups().policy().drained().contains(id) && !answers.getOrDefault(node, "").isEmpty()) {
                long replicas = map.groups().stream().filter(group -> group.members().contains(id)).count();
                throw new IllegalStateException("node " + id + " is alive and has replicas of " + replicas
                        + (replicas == 1 ? " group" : " groups") + ". Drain it first: balsa cluster drain "
                        + node.clusterAddress() + ". Or take it out at once: balsa cluster remove "
                        + node.clusterAddress());
            }
            requireMajority(map, id, answers);
            if (groups.follow(Placement.left(map, id, now.groups().policy().spread(), Map.of()))) {
                return;
            }
        }
        throw new IOException("the cluster is being changed by others, too: try again");
    }

    private void requireMajority(ClusterMap map, String leaving, Map<ClusterMap.Node, String> answers) {
        for (ClusterMap.Group group : map.groups()) {
            long left = map.nodes().stream()
                    .filter(node -> group.members().contains(node.id()) && !node.id().equals(leaving))
                    .filter(node -> node.id().equals(view.nodeId()) || !answers.getOrDefault(node, "").isEmpty())
                    .count();
            if (left <= group.members().size() / 2) {
                throw new IllegalStateException("group " + group.id() + " would be left without a majority: start the"
                        + " nodes that are down, or one more, first");
            }
        }
    }
}
