package dev.balsa.node.change;

import dev.balsa.node.change.Refusal.Code;
import dev.balsa.node.status.ClusterReport;
import dev.balsa.node.status.NodeStatus;
import dev.balsa.proto.cluster.ClusterMap;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Decides whether the groups can do without a node, from the reports of their leaders. Stateless. */
final class Quorum {
    private Quorum() {}

    /**
     * Returns the reason why a node must not stop or be removed now, or null if it may. A standalone node may always
     * stop. A member counts only if it responds, because its leader notices a failure only after a timeout.
     */
    static @Nullable Refusal objection(ClusterReport report, ClusterMap.Node node) {
        Predicate<String> responds = member -> report.statusOf(member) != null;
        for (ClusterReport.Lead lead : report.leads()) {
            List<String> members = lead.group().members();
            String group = "group " + lead.group().id();
            if (members.size() == 1) {
                if (report.map().nodes().size() > 1 && members.contains(node.id())) {
                    return new Refusal(
                            Code.QUORUM,
                            group + " has no replica on another node. First run: balsa cluster replicas 3");
                }
                continue;
            }
            if (lead.leader() == null) {
                return new Refusal(Code.QUORUM, group + " has no leader");
            }
            List<String> others =
                    members.stream().filter(member -> !member.equals(node.id())).toList();
            List<String> faults = others.stream()
                    .flatMap(member -> responds.test(member)
                            ? report.fault(lead, member).stream()
                            : Stream.of(report.map().name(member) + " is down"))
                    .toList();
            if (others.size() - faults.size() <= members.size() / 2) {
                long running = others.stream().filter(responds).count();
                return new Refusal(
                        Code.QUORUM,
                        running <= members.size() / 2 ? group : "",
                        group + " would lose its quorum: "
                                + (faults.isEmpty()
                                        ? "it has only " + members.size() + " members"
                                        : String.join(", ", faults)));
            }
        }
        return null;
    }

    /** A removed node stops, so all its data must also exist on other nodes. */
    static void requireCopies(ClusterReport report, ClusterMap.Node leaving) {
        for (ClusterReport.Lead lead : report.leads()) {
            String name = report.map().name(leaving.id());
            if (lead.group().members().equals(List.of(leaving.id()))) {
                throw new Refusal(
                        Code.INVALID,
                        name + " holds the only copy of group " + lead.group().id()
                                + ". First run: balsa cluster replicas 3 --wait 600");
            }
            if (lead.leader() == null && mayHaveReplica(report, leaving, lead.group())) {
                // A node that has just died may have been the leader.
                throw new Refusal(
                        Code.QUORUM,
                        name + " may hold the last up-to-date copy of group "
                                + lead.group().id()
                                + ", which has no leader: start this node, or a quorum of the other members");
            }
            Set<String> members = Membership.members(lead);
            if (members.size() <= 2
                    && members.contains(leaving.id())
                    && !lead.group().members().contains(leaving.id())) {
                throw new Refusal(
                        Code.QUORUM,
                        name + " is still needed to move group " + lead.group().id() + ": try again later");
            }
        }
    }

    /** The map names the future members of a group. The data may still be on others. */
    private static boolean mayHaveReplica(ClusterReport report, ClusterMap.Node node, ClusterMap.Group group) {
        NodeStatus status = report.statusOf(node.id());
        return group.members().contains(node.id())
                || status == null
                || status.replica(group.id()).isPresent();
    }

    /**
     * Returns a warning if a group would have no failure tolerance with the placement {@code after}, or null. Nodes
     * that do not respond count as failed.
     */
    static @Nullable String toleranceWarning(ClusterReport report, ClusterMap after) {
        List<Integer> fragile = after.groups().stream()
                .filter(group -> !group.equals(report.map().group(group.id())))
                .filter(group -> group.members().stream()
                                .filter(id -> report.statusOf(id) != null)
                                .count()
                        <= group.members().size() / 2 + 1)
                .map(ClusterMap.Group::id)
                .toList();
        return fragile.isEmpty()
                ? null
                : "warning: afterwards, one more failure stops " + Phrases.groups(fragile)
                        + ". Keep at least three replicas running; 'balsa node --join' adds a node";
    }
}
