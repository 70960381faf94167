package dev.balsa.node.client;

import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.internal.NodeReport;
import dev.balsa.raft.GroupStatus.Follower;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Determines from a report which replicas are up to date, as seen by the group leaders. Stateless. */
public final class ReplicaHealth {
    private ReplicaHealth() {}

    /** Returns the reason why a node must not stop now, or null if it may. A standalone node may always stop. */
    public static @Nullable String objection(ClusterReport report, ClusterMap.Node node) {
        for (ClusterReport.Lead lead : report.leads()) {
            List<String> members = lead.group().members();
            String group = "group " + lead.group().id();
            if (members.size() == 1) {
                if (report.map().nodes().size() > 1 && members.contains(node.id())) {
                    return group + " has no replica on another node. First run: balsa cluster replicas 3";
                }
                continue;
            }
            if (lead.leader() == null) {
                return group + " has no leader";
            }
            List<String> others =
                    members.stream().filter(member -> !member.equals(node.id())).toList();
            List<String> faults = new ArrayList<>();
            for (String member : others) {
                String fault = fault(report, lead, member);
                if (fault != null) {
                    faults.add(fault);
                }
            }
            if (others.size() - faults.size() <= members.size() / 2) {
                return group + " would lose its quorum: "
                        + (faults.isEmpty() ? "it has only " + members.size() + " members" : String.join(", ", faults));
            }
        }
        return null;
    }

    /** Returns whether a node is up to date in all its groups. */
    public static boolean isUpToDate(ClusterReport report, ClusterMap.Node node) {
        return report.leads().stream()
                .filter(lead -> lead.group().members().contains(node.id()))
                .allMatch(lead -> fault(report, lead, node.id()) == null);
    }

    private static @Nullable String fault(ClusterReport report, ClusterReport.Lead lead, String member) {
        if (lead.leader() == null || lead.report() == null) {
            return "group " + lead.group().id() + " has no leader";
        }
        if (lead.leader().id().equals(member)) {
            return null;
        }
        if (report.answers().stream()
                .anyMatch(answer -> answer.node().id().equals(member)
                        && answer.report() != null
                        && answer.report().number("behind") != 0)) {
            return report.map().name(member) + " is still applying its log";
        }
        for (NodeReport follower : lead.report().list("followers")) {
            if (follower.text("id").equals(member) && follower.number("alive") != 0) {
                long lag = follower.number("lag");
                return lag <= Follower.LAG_MAX
                        ? null
                        : report.map().name(member) + " is " + String.format(Locale.ROOT, "%,d", lag)
                                + " entries behind";
            }
        }
        return report.map().name(member) + " is down";
    }
}
