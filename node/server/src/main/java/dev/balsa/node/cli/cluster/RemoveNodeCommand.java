package dev.balsa.node.cli.cluster;

import dev.balsa.node.cli.remote.ReplicaCount;
import dev.balsa.node.client.ClusterReport;
import dev.balsa.node.client.ReplicaHealth;
import dev.balsa.node.cluster.MapChange;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proxy.config.UserError;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code balsa cluster remove}: removes a running or dead node. */
@Command(
        name = "remove",
        sortOptions = false,
        description = "Remove a running or dead node from the cluster. A running node transfers its leadership, serves"
                + " until it has left all groups, and then stops.",
        footer = {
            "",
            "To replace a node, first start the new one with 'balsa node --join HOST:PORT', and remove the old one",
            "when the new one has all data. If the removal is refused, the command prints the reason, changes",
            "nothing and exits with a nonzero status.",
            "",
            "Examples:",
            "  balsa cluster remove db3 --dry-run",
            "  balsa cluster remove db3 --wait 600 --addr db1:6379"
        })
final class RemoveNodeCommand extends NodeRemoval {
    @Parameters(
            paramLabel = "NODE",
            description = "Node to remove: its name in 'balsa status', its host:port or its id.")
    @SuppressWarnings("NullAway.Init")
    private String name;

    @Override
    String leaving() {
        return name;
    }

    @Override
    MapChange change(ClusterReport report, ClusterMap.Node node) {
        if (report.map().nodes().size() == 1) {
            throw new UserError("cannot remove the only node: stop it instead");
        }
        String objection = ReplicaHealth.objection(report, node);
        if (objection != null) {
            throw new NotYet(report.map().name(node) + " cannot be removed now: " + objection);
        }
        return new MapChange.RemoveNode(node.id(), ReplicaCount.desired(report), report.zones());
    }

    @Override
    String describe(ClusterReport report, ClusterMap.Node node, boolean planned) {
        int others = report.map().nodes().size() - 1;
        return report.map().name(node)
                + (planned
                        ? " can be removed; " + others + " would remain"
                        : " was removed from the map, which now has " + others
                                + " nodes. To add it again, start it with an" + " empty directory and 'join'");
    }
}
