package dev.balsa.node.change;

import dev.balsa.node.change.Refusal.Code;
import dev.balsa.node.cluster.SlotReport;
import dev.balsa.node.state.metadata.ClusterSpec;
import dev.balsa.node.state.metadata.PlacementPolicy;
import dev.balsa.node.status.ClusterReport;
import dev.balsa.proto.slot.Slots;
import java.util.BitSet;
import java.util.Collection;
import java.util.List;

/** Refuses a change of groups, slots or replicas while another one is in progress or a node is down. Stateless. */
final class Conflicts {
    private static final String WAIT_OR_CANCEL =
            ": wait until that has finished, or stop it with 'balsa cluster" + " cancel'";

    private Conflicts() {}

    /** @throws Refusal if groups are being added or removed, because the controller then assigns the slots */
    static void requireNoResharding(ClusterSpec spec) {
        if (!spec.isDone()) {
            throw new Refusal(
                    Code.RESHARDING,
                    (spec.desired() == 0
                                    ? "the cluster is adding a group"
                                    : "the cluster is resharding to " + Phrases.groupCount(spec.desired()))
                            + WAIT_OR_CANCEL);
        }
    }

    /** @throws Refusal if any slots are migrating */
    static void requireNoMigration(Collection<SlotReport> groups) {
        // The slots of a batch in transit belong to no group.
        if (groups.stream().anyMatch(group -> group.requested() > 0)
                || groups.stream().mapToInt(group -> group.held().cardinality()).sum() != Slots.COUNT) {
            throw new Refusal(Code.CONFLICT, "a slot migration is in progress" + WAIT_OR_CANCEL);
        }
    }

    /** @throws Refusal if some of the slots are migrating to another group than the target */
    static void requireNoOtherTarget(Collection<SlotReport> groups, BitSet slots, int target) {
        groups.forEach(group -> group.requests().forEach((other, requested) -> {
            if (other != target && requested.intersects(slots)) {
                throw new Refusal(
                        Code.CONFLICT, "some of these slots are on their way to group " + other + WAIT_OR_CANCEL);
            }
        }));
    }

    /** @throws Refusal if the map does not reflect the desired number of replicas yet, but is about to */
    static void requireNoReplicaChange(ClusterReport report, PlacementPolicy policy) {
        PlacementPolicy.Spread spread = policy.spread();
        boolean pending =
                report.map().groups().stream().anyMatch(group -> !ReplicaRules.isPlaced(report.map(), group, spread));
        if (pending && ReplicaRules.obstacle(report, policy.balance(), spread) == null) {
            String count = spread.isAll() ? "all" : Integer.toString(spread.replicas());
            throw new Refusal(
                    Code.CONFLICT,
                    "the cluster is changing to 'replicas " + count + "': wait until that has finished"
                            + (spread.isAll() ? ", or repeat that command if it was interrupted" : ""));
        }
    }

    /** @throws Refusal if some group is gaining or losing members */
    static void requireSettledMembers(ClusterReport report) {
        List<Integer> changing = report.leads().stream()
                .filter(lead -> lead.leader() != null && !Membership.isSettled(lead))
                .map(lead -> lead.group().id())
                .toList();
        if (!changing.isEmpty()) {
            throw new Refusal(
                    Code.CONFLICT,
                    "members are changing in " + Phrases.groups(changing) + ": wait until that has finished");
        }
    }

    /** @param consequence completes "is not responding, and" */
    static void requireAllNodes(ClusterReport report, String consequence) {
        for (ClusterReport.Answer answer : report.answers()) {
            if (answer.report() == null) {
                throw new Refusal(
                        Code.NODE_DOWN,
                        report.map().name(answer.node()) + " is not responding, and " + consequence
                                + ": start it, or remove it with 'balsa cluster remove'");
            }
        }
    }
}
