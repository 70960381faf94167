package dev.balsa.node.membership;

import dev.balsa.node.status.NodeStatus;
import dev.balsa.proto.cluster.ClusterMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * The removed nodes that may not know of their removal. Such a node can be the survivor of a recovery in another
 * network partition, so {@link PeerProbe} keeps asking it for a day. Thread-safe.
 */
final class RemovedPeers {
    private static final long INTERVAL_MILLIS = 3_000;
    private static final long KEPT_MILLIS = TimeUnit.DAYS.toMillis(1);

    private final Map<String, Long> sinceMillis = new HashMap<>();
    private final Set<String> informed = new HashSet<>();
    private long nextMillis = Long.MIN_VALUE;

    /** Returns those of the removed nodes that are to be asked now. */
    synchronized List<ClusterMap.Node> due(List<ClusterMap.Node> removed, long nowMillis) {
        List<String> ids = removed.stream().map(ClusterMap.Node::id).toList();
        sinceMillis.keySet().retainAll(ids);
        informed.retainAll(ids);
        if (removed.isEmpty() || nowMillis < nextMillis) {
            return List.of();
        }
        nextMillis = nowMillis + INTERVAL_MILLIS;
        return removed.stream()
                .filter(node -> !informed.contains(node.id())
                        && nowMillis - sinceMillis.computeIfAbsent(node.id(), _ -> nowMillis) < KEPT_MILLIS)
                .toList();
    }

    /** Records the status of a removed node. */
    synchronized void answered(String id, NodeStatus status) {
        if (!lists(status.nodes(), id)) {
            informed.add(id);
        }
    }

    /** Returns whether a peer has removed this node in turn. Otherwise it may belong to another cluster by now. */
    static boolean hasRemoved(NodeStatus peer, String self) {
        return lists(peer.removedNodes(), self);
    }

    private static boolean lists(List<NodeStatus.Member> nodes, String id) {
        return nodes.stream().anyMatch(node -> node.id().equals(id));
    }
}
