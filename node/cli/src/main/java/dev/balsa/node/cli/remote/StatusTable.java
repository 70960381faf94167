package dev.balsa.node.cli.remote;

import static dev.balsa.node.cli.remote.TextTable.text;

import dev.balsa.node.status.ClusterReport;
import dev.balsa.node.status.NodeFacts;
import dev.balsa.node.status.NodeStatus;
import dev.balsa.node.status.ReplicaStatus;
import dev.balsa.node.status.TierFacts;
import dev.balsa.node.status.Units;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.raft.GroupStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Formats a cluster report as the tables of {@code balsa status}. Stateless. */
public final class StatusTable {
    private StatusTable() {}

    /** @param columns the maximum width; the least important columns are dropped to fit */
    public static String of(ClusterReport report, int columns) {
        TextTable nodes = new TextTable(
                text("NODE", 0),
                text("ID", 9),
                text("CLIENTS", 6),
                text("CLUSTER", 8),
                text("STATE", 0),
                text("LEADS", 0),
                text("KEYS", 3),
                text("DATA", 2),
                text("RSS", 5),
                text("UPTIME", 4),
                text("VERSION", 1));
        for (int i = 0; i < report.answers().size(); i++) {
            nodes.row(node(report, i));
        }
        TextTable groups = new TextTable(
                text("GROUP", 0),
                text("SLOTS", 1),
                text("LEADER", 0),
                text("TERM", 5),
                text("LAST", 7),
                text("COMMITTED", 9),
                text("SNAPSHOT", 8),
                text("KEYS", 2),
                text("DATA", 3),
                text("LOG", 4),
                text("FOLLOWERS", 0));
        for (ClusterReport.Lead lead : report.leads()) {
            groups.row(group(report, lead));
        }
        return nodes.in(columns) + "\n" + (hasTier(report) ? tiers(report).in(columns) + "\n" : "")
                + groups.in(columns);
    }

    static boolean hasTier(ClusterReport report) {
        return report.answers().stream()
                .map(ClusterReport.Answer::report)
                .anyMatch(status -> status != null && tier(status).isPresent());
    }

    private static Optional<TierFacts> tier(NodeStatus status) {
        return status.health().flatMap(NodeFacts::tier);
    }

    private static TextTable tiers(ClusterReport report) {
        TextTable table = new TextTable(
                text("NODE", 0),
                text("TIER", 0),
                text("IN-MEMORY", 2),
                text("IN-TIER", 0),
                text("LIMIT", 0),
                text("DISK", 1));
        for (ClusterReport.Answer answer : report.answers()) {
            NodeStatus status = answer.report();
            if (status != null) {
                tier(status)
                        .ifPresent(tier -> table.row(
                                name(report, answer.node().id()),
                                tier.state(),
                                Units.size(status.usedBytes()),
                                Units.size(tier.usedBytes()),
                                tier.maxBytes() == 0 ? "-" : Units.size(tier.maxBytes()),
                                Units.size(tier.diskBytes())));
            }
        }
        return table;
    }

    private static String[] node(ClusterReport report, int i) {
        ClusterReport.Answer answer = report.answers().get(i);
        ClusterMap.Node node = answer.node();
        String name = report.map().name(node.id());
        String id = node.id().substring(0, 8);
        String clients = node.port() == 0 ? "-" : node.host() + ":" + node.port();
        String cluster = node.clusterPort() == 0 ? "-" : node.clusterAddress();
        NodeStatus status = answer.report();
        if (status == null) {
            return new String[] {name, id, clients, cluster, "down", "", "", "", "", "", ""};
        }
        boolean drained = status.policy().drained().contains(node.id());
        long leads = status.groups().stream().filter(ReplicaStatus::isLeader).count();
        long keys = status.groups().stream().mapToLong(group -> group.keys()).sum();
        return new String[] {
            name,
            id,
            clients,
            cluster,
            drained ? "drained" : "up",
            Long.toString(leads),
            Long.toString(keys),
            Units.size(
                    status.usedBytes() + tier(status).map(TierFacts::usedBytes).orElse(0L)),
            Units.size(status.residentBytes()),
            Units.duration(status.uptimeMillis()),
            status.version()
        };
    }

    static String problems(NodeStatus status) {
        StringBuilder text = new StringBuilder();
        for (ReplicaStatus group : status.groups()) {
            if (!group.problem().isEmpty()) {
                text.append("; group ").append(group.id()).append(": ").append(group.problem());
            }
        }
        return text.toString();
    }

    private static String[] group(ClusterReport report, ClusterReport.Lead lead) {
        String id = Integer.toString(lead.group().id());
        String slots = slots(lead.group());
        ReplicaStatus group = lead.report();
        if (group == null || lead.leader() == null) {
            return new String[] {id, slots, "none", "", "", "", "", "", "", "", ""};
        }
        return new String[] {
            id,
            slots,
            name(report, lead.leader().id()),
            Long.toString(group.term()),
            Long.toString(group.lastIndex()),
            Long.toString(group.committedIndex()),
            Long.toString(group.snapshotIndex()),
            Long.toString(group.keys()),
            Units.size(group.usedBytes()),
            Units.size(group.logBytes()),
            followers(report, group)
        };
    }

    static String slots(ClusterMap.Group group) {
        return group.slots().stream()
                .map(range -> range.first() + "-" + range.last())
                .collect(Collectors.joining(" "));
    }

    /** Lists the followers, with the lag in log entries of those that are not up to date. */
    static String followers(ClusterReport report, ReplicaStatus group) {
        List<String> followers = new ArrayList<>();
        for (ReplicaStatus.Follower follower : group.followers()) {
            long lag = follower.lag();
            followers.add(name(report, follower.id())
                    + (!follower.alive()
                            ? " (down)"
                            : lag > GroupStatus.Follower.LAG_MAX ? " (" + lag + " behind)" : ""));
        }
        return String.join(", ", followers);
    }

    /** Returns a node's name, or its id if the map does not have it. */
    static String name(ClusterReport report, String id) {
        return report.map().node(id) == null ? id : report.map().name(id);
    }
}
