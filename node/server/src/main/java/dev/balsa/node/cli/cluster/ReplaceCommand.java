package dev.balsa.node.cli.cluster;

import dev.balsa.node.client.ClusterReport;
import dev.balsa.node.cluster.MapChange;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proxy.config.UserError;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code balsa cluster replace}: replaces a running or dead node with another. */
@Command(
        name = "replace",
        sortOptions = false,
        description = "Replace a running or dead node with another. The old node leaves the cluster and stops when the"
                + " new one has all data.",
        footer = {
            "",
            "Start the new node with 'balsa node --join HOST:PORT', before this command or while it waits.",
            "To reverse a finished replacement, empty the data directory of OLD, start OLD with --join, and run",
            "'balsa cluster replace NEW OLD'.",
            "",
            "Examples:",
            "  balsa cluster replace db3 db4 --wait 600 --addr db1:6379",
            "  balsa cluster replace db3 db4 --dry-run"
        })
final class ReplaceCommand extends NodeRemoval {
    @Parameters(
            index = "0",
            paramLabel = "OLD",
            description = "Node to replace: its name in 'balsa status', its host:port or its id.")
    @SuppressWarnings("NullAway.Init")
    private String old;

    @Parameters(
            index = "1",
            paramLabel = "NEW",
            description = "Replacement node: its name in 'balsa status', its host:port or its id.")
    @SuppressWarnings("NullAway.Init")
    private String successor;

    @Override
    String leaving() {
        return old;
    }

    @Override
    MapChange change(ClusterReport report, ClusterMap.Node node) {
        ClusterMap.Node next = report.knows(successor) ? report.node(successor) : null;
        if (next == null || report.statusOf(next.id()) == null) {
            throw new NotYet(successor + " is not in the cluster, or is not responding. Start it with 'balsa node"
                    + " --join " + join(report, node) + "'");
        }
        if (next.id().equals(node.id())) {
            throw new UserError(old + " and " + successor + " are the same node");
        }
        requireCopies(report, node);
        return new MapChange.ReplaceNode(node.id(), next.id());
    }

    @Override
    String describe(ClusterReport report, ClusterMap.Node node, boolean planned) {
        ClusterMap map = report.map();
        return map.name(node) + (planned ? " would leave" : " leaves") + " when " + map.name(report.node(successor))
                + " has all data"
                + (planned
                        ? "; " + (map.nodes().size() - 1) + " nodes would remain"
                        : ". To add it again, start it with an empty directory and 'join'");
    }

    /** A removed node cannot restart, so all its data must also exist on other nodes. */
    private static void requireCopies(ClusterReport report, ClusterMap.Node leaving) {
        for (ClusterReport.Lead lead : report.leads()) {
            String name = report.map().name(leaving.id());
            if (lead.group().members().equals(List.of(leaving.id()))) {
                throw new UserError(name + " holds the only copy of group "
                        + lead.group().id() + ". First run: balsa cluster replicas 3 --wait 600");
            }
            if (lead.leader() == null && lead.group().members().contains(leaving.id())) {
                // A node that has just died may have been the leader.
                throw new NotYet(name + " may hold the last up-to-date copy of group "
                        + lead.group().id()
                        + ", which has no leader: start this node, or a quorum of the other members");
            }
        }
    }

    /** Returns the address of a node that remains in the cluster. */
    private static String join(ClusterReport report, ClusterMap.Node leaving) {
        return report.map().nodes().stream()
                .filter(node -> !node.equals(leaving))
                .findFirst()
                .orElse(leaving)
                .clusterAddress();
    }
}
