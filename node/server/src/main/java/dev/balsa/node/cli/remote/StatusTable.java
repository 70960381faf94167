package dev.balsa.node.cli.remote;

import static dev.balsa.node.cli.remote.TextTable.text;

import dev.balsa.node.client.ClusterReport;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.internal.NodeReport;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/** Formats a cluster report as the tables of {@code balsa status}. Stateless. */
public final class StatusTable {
    private StatusTable() {}

    /** @param columns the maximum width; the least important columns are dropped to fit */
    public static String of(ClusterReport report, int columns) {
        TextTable nodes = new TextTable(text("NODE", 0), text("ID", 9), text("CLIENTS", 0), text("CLUSTER", 8),
                text("STATE", 0), text("LEADS", 0), text("KEYS", 2), text("DATA", 1), text("RSS", 5), text("UPTIME", 3),
                text("VERSION", 0));
        for (int i = 0; i < report.answers().size(); i++) {
            nodes.row(node(report, i));
        }
        TextTable groups = new TextTable(text("GROUP", 0), text("SLOTS", 1), text("LEADER", 0), text("TERM", 5),
                text("LAST", 7), text("COMMITTED", 9), text("SNAPSHOT", 8), text("KEYS", 2), text("DATA", 3),
                text("LOG", 4), text("FOLLOWERS", 0));
        for (ClusterReport.Lead lead : report.leads()) {
            groups.row(group(report, lead));
        }
        return nodes.in(columns) + "\n" + groups.in(columns);
    }

    private static String[] node(ClusterReport report, int i) {
        ClusterReport.Answer answer = report.answers().get(i);
        ClusterMap.Node node = answer.node();
        String name = Integer.toString(i + 1);
        String id = node.id().substring(0, 8);
        String clients = node.port() == 0 ? "-" : node.host() + ":" + node.port();
        String cluster = node.clusterPort() == 0 ? "-" : node.clusterAddress();
        NodeReport status = answer.report();
        if (status == null) {
            return new String[] {name, id, clients, cluster, "down", "", "", "", "", "", answer.problem()};
        }
        boolean drained = status.text("wishes").contains("drained=" + node.id());
        long leads = status.groups().stream().filter(group -> group.text("role").equals("leader")).count();
        long keys = status.groups().stream().mapToLong(group -> group.number("keys")).sum();
        return new String[] {
            name, id, clients, cluster, drained ? "drained" : "up", Long.toString(leads), Long.toString(keys),
                    size(status.number("used-bytes")),
            size(status.number("resident-bytes")), duration(status.number("uptime-millis")),
            status.text("version") + problems(status)
        };
    }

    static String problems(NodeReport status) {
        StringBuilder text = new StringBuilder();
        for (NodeReport group : status.groups()) {
            if (!group.text("problem").isEmpty()) {
                text.append("; group ").append(group.number("id")).append(": ").append(group.text("problem"));
            }
        }
        return text.toString();
    }

    private static String[] group(ClusterReport report, ClusterReport.Lead lead) {
        String id = Integer.toString(lead.group().id());
        String slots = slots(lead.group());
        NodeReport group = lead.report();
        if (group == null || lead.leader() == null) {
            return new String[] {id, slots, "none", "", "", "", "", "", "", "", "no quorum of members is reachable"};
        }
        return new String[] {
            id, slots, name(report, lead.leader().id()), Long.toString(group.number("term")),
                    Long.toString(group.number("last-index")),
            Long.toString(group.number("committed-index")), Long.toString(group.number("snapshot-index")),
            Long.toString(group.number("keys")), size(group.number("used-bytes")), size(group.number("log-bytes")),
                    followers(report, group)
        };
    }

    static String slots(ClusterMap.Group group) {
        return group.slots().stream().map(range -> range.first() + "-" + range.last()).collect(Collectors.joining(" "));
    }

    /** Formats each follower's lag behind its leader. */
    static String followers(ClusterReport report, NodeReport group) {
        List<String> followers = new ArrayList<>();
        for (NodeReport follower : group.list("followers")) {
            boolean alive = follower.number("alive") != 0;
            followers.add(name(report, follower.text("id")) + (alive ? " -" + follower.number("lag") : " down"));
        }
        return String.join(", ", followers);
    }

    /** {@code node 2}, or the id if the map does not have it. */
    static String name(ClusterReport report, String id) {
        return report.map().node(id) == null ? id : report.map().name(id);
    }

    static String size(long bytes) {
        if (bytes < 0) {
            return "-";
        }
        String[] units = {"B", "KB", "MB", "GB", "TB"};
        double value = bytes;
        int unit = 0;
        while (value >= 1024 && unit < units.length - 1) {
            value /= 1024;
            unit++;
        }
        return unit == 0 ? bytes + "B" : String.format(Locale.ROOT, "%.1f%s", value, units[unit]);
    }

    private static String duration(long millis) {
        long seconds = millis / 1000;
        if (seconds < 60) {
            return seconds + "s";
        }
        if (seconds < 3600) {
            return seconds / 60 + "m" + seconds % 60 + "s";
        }
        return seconds < 86_400 ? seconds / 3600 + "h" + seconds / 60 % 60 + "m" : seconds / 86_400 + "d"
                + seconds / 3600 % 24 + "h";
    }
}
