package dev.balsa.node.reshard;

import dev.balsa.node.observe.StatusReply;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.resp.Args;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What the nodes of the cluster say of themselves. Thread-safe; blocks. */
public final class NodeStatusClient {
    private static final Logger LOG = LoggerFactory.getLogger(NodeStatusClient.class);
    private static final int ANSWER_MILLIS = 2_000;

    private final BiFunction<String, Args, CompletableFuture<byte[]>> ask;
    private final Map<String, String> zones = new ConcurrentHashMap<>();

    /** @param ask sends a command to a cluster address */
    public NodeStatusClient(BiFunction<String, Args, CompletableFuture<byte[]>> ask) {
        this.ask = ask;
    }

    /** The zones that nodes have named, by their ids. One that was told once holds while its node is silent. */
    public Map<String, String> zones(ClusterMap map) throws InterruptedException {
        var _ = status(map.nodes().stream().filter(node -> !zones.containsKey(node.id())).toList());
        return Map.copyOf(zones);
    }

    /** BALSA STATUS of those who answer, by their ids. */
    public Map<String, StatusReply> status(List<ClusterMap.Node> nodes) throws InterruptedException {
        Map<String, CompletableFuture<StatusReply>> asked = new HashMap<>();
        nodes.forEach(node -> asked.put(node.id(), ask(node, Args.of("BALSA", "STATUS"))));
        Map<String, StatusReply> answers = new HashMap<>();
        for (Map.Entry<String, CompletableFuture<StatusReply>> each : asked.entrySet()) {
            try {
                StatusReply status = Groups.get(each.getValue());
                answers.put(each.getKey(), status);
                if (status.has("zone")) {
                    zones.put(each.getKey(), status.text("zone"));
                }
            } catch (IOException e) {
                LOG.debug("{} does not say how it is", each.getKey(), e);
            }
        }
        return answers;
    }

    /** A question that is answered with a map. */
    public CompletableFuture<StatusReply> ask(ClusterMap.Node node, Args question) {
        return ask.apply(node.clusterAddress(), question).thenApply(StatusReply::of)
                .orTimeout(ANSWER_MILLIS, TimeUnit.MILLISECONDS);
    }
}
