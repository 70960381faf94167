package dev.balsa.node.controller;

import dev.balsa.node.status.NodeStatus;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.internal.InternalCommand;
import dev.balsa.proto.log.ClusterVersion;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespReply;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Queries the status of the cluster's nodes. The methods wait through the scheduler. Thread-safe. */
public final class NodeStatusClient {
    private static final Logger LOG = LoggerFactory.getLogger(NodeStatusClient.class);
    private static final int TIMEOUT_MILLIS = 2_000;

    private final NodeLinks links;
    private final Scheduler scheduler;
    private final Map<String, String> zones = new ConcurrentHashMap<>();

    public NodeStatusClient(NodeLinks links, Scheduler scheduler) {
        this.links = links;
        this.scheduler = scheduler;
    }

    /** Returns the zones by node id. An unreachable node keeps the zone that it reported last. */
    public Map<String, String> zones(ClusterMap map) throws InterruptedException {
        var _ = status(map.nodes().stream()
                .filter(node -> !zones.containsKey(node.id()))
                .toList());
        return Map.copyOf(zones);
    }

    /** Returns the status of the nodes that answer, by id. */
    public Map<String, NodeStatus> status(List<ClusterMap.Node> nodes) throws InterruptedException {
        Map<String, CompletableFuture<byte[]>> asked = new HashMap<>();
        nodes.forEach(node -> asked.put(node.id(), links.ask(node, InternalCommand.STATUS.args())));
        long began = scheduler.nanos();
        Map<String, NodeStatus> answers = new HashMap<>();
        for (Map.Entry<String, CompletableFuture<byte[]>> each : asked.entrySet()) {
            try {
                long left = Math.max(0, TIMEOUT_MILLIS - (scheduler.nanos() - began) / 1_000_000);
                NodeStatus status = NodeStatus.read(scheduler.await(each.getValue(), left));
                answers.put(each.getKey(), status);
                if (!status.predates(ClusterVersion.V2)) {
                    zones.put(each.getKey(), status.zone());
                }
            } catch (IOException e) {
                LOG.debug("status request to {} failed", each.getKey(), e);
            }
        }
        return answers;
    }

    /** Returns the reply, even if it is an error. */
    public RespReply ask(ClusterMap.Node node, Args query) throws IOException, InterruptedException {
        return RespReply.parse(scheduler.await(links.ask(node, query), TIMEOUT_MILLIS));
    }
}
