package dev.balsa.node.controller;

import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.internal.InternalCommand;
import dev.balsa.proto.internal.NodeReport;
import dev.balsa.proto.resp.Args;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Queries the status of the cluster's nodes. The methods wait through the scheduler. Thread-safe. */
public final class NodeStatusClient {
    private static final Logger LOG = LoggerFactory.getLogger(NodeStatusClient.class);
    private static final int TIMEOUT_MILLIS = 2_000;

    private final BiFunction<String, Args, CompletableFuture<byte[]>> ask;
    private final Scheduler scheduler;
    private final Map<String, String> zones = new ConcurrentHashMap<>();

    /** @param ask sends a command to a cluster address */
    public NodeStatusClient(BiFunction<String, Args, CompletableFuture<byte[]>> ask, Scheduler scheduler) {
        this.ask = ask;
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
    public Map<String, NodeReport> status(List<ClusterMap.Node> nodes) throws InterruptedException {
        Map<String, CompletableFuture<byte[]>> asked = new HashMap<>();
        nodes.forEach(node -> asked.put(node.id(), ask.apply(node.clusterAddress(), InternalCommand.STATUS.args())));
        long began = scheduler.nanos();
        Map<String, NodeReport> answers = new HashMap<>();
        for (Map.Entry<String, CompletableFuture<byte[]>> each : asked.entrySet()) {
            try {
                long left = Math.max(0, TIMEOUT_MILLIS - (scheduler.nanos() - began) / 1_000_000);
                NodeReport status = NodeReport.of(scheduler.await(each.getValue(), left));
                answers.put(each.getKey(), status);
                if (status.has("zone")) {
                    zones.put(each.getKey(), status.text("zone"));
                }
            } catch (IOException e) {
                LOG.debug("status request to {} failed", each.getKey(), e);
            }
        }
        return answers;
    }

    /** Sends a query whose reply is a map. */
    public NodeReport ask(ClusterMap.Node node, Args query) throws IOException, InterruptedException {
        return NodeReport.of(scheduler.await(ask.apply(node.clusterAddress(), query), TIMEOUT_MILLIS));
    }
}
