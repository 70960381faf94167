package dev.balsa.proto.cluster;

import java.util.List;
import java.util.Locale;

/** Resolves user-supplied names to cluster members. Stateless. */
public final class NodeNames {
    private NodeNames() {}

    /**
     * Returns the members that match a name, usually one. Tries in order: {@code host:port} with either client port,
     * the host, and a short host name against a fully qualified one ({@code db1} and {@code db1.example.org}).
     */
    public static List<ClusterMap.Node> find(List<ClusterMap.Node> members, String name) {
        String wanted = name.toLowerCase(Locale.ROOT);
        List<ClusterMap.Node> exact = members.stream()
                .filter(node -> wanted.equals(host(node) + ":" + node.port())
                        || wanted.equals(host(node) + ":" + node.clusterPort()))
                .toList();
        if (!exact.isEmpty()) {
            return exact;
        }
        List<ClusterMap.Node> hosts =
                members.stream().filter(node -> wanted.equals(host(node))).toList();
        if (!hosts.isEmpty()) {
            return hosts;
        }
        return members.stream()
                .filter(node -> host(node).startsWith(wanted + ".") || wanted.startsWith(host(node) + "."))
                .toList();
    }

    private static String host(ClusterMap.Node node) {
        return node.host().toLowerCase(Locale.ROOT);
    }
}
