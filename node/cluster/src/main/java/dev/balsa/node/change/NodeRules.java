package dev.balsa.node.change;

import dev.balsa.node.change.Outcome.Plan;
import dev.balsa.node.change.Refusal.Code;
import dev.balsa.node.cluster.Placement;
import dev.balsa.node.state.metadata.PlacementPolicy;
import dev.balsa.node.status.ClusterReport;
import dev.balsa.proto.cluster.ClusterMap;
import java.io.IOException;
import java.util.List;

/** Adds, removes and replaces nodes in the map. The Raft membership follows the map. */
record NodeRules(Attempt attempt) {
    private static final String ABILITY = "apply membership changes";
    private static final String UNDO = ". To add it again, start it with an empty directory and 'join'";

    Plan add(Change.AddNode change) throws IOException, InterruptedException {
        ClusterMap.Node node = change.node();
        ClusterReport report = attempt.reportIfAble(ABILITY);
        ClusterMap map = report.map();
        for (ClusterMap.Node member : map.nodes()) {
            if (member.raftAddress().equals(node.raftAddress()) && !member.id().equals(node.id())) {
                throw new Refusal(
                        Code.INVALID,
                        "the cluster already has a member at " + member.raftAddress()
                                + ". If its data is lost, remove it first: balsa cluster remove " + map.name(member));
            }
        }
        ClusterMap after = Placement.joined(map, node, spread(report));
        if (after.equals(map)) {
            return Plan.nothingToDo(map.name(node) + " is a member");
        }
        attempt.store(after);
        return Plan.of(after.name(node) + (attempt.dryRun() ? " would be added" : " was added"));
    }

    Plan remove(Change.RemoveNode change) throws IOException, InterruptedException {
        ClusterReport report = attempt.reportIfAble(ABILITY);
        ClusterMap map = report.map();
        ClusterMap.Node node = report.nodeOrRemoved(change.node());
        String name = map.name(node);
        if (map.node(node.id()) == null) {
            return Plan.nothingToDo(name + " has already been removed");
        }
        if (map.nodes().size() == 1) {
            throw new Refusal(Code.INVALID, "cannot remove the only node: stop it instead");
        }
        if (change.requiresDrain()) {
            requireDrainedOrDown(report, node);
        }
        requireNoOtherRemoval(report, node);
        Refusal objection = Quorum.objection(report, node);
        if (objection != null) {
            throw new Refusal(
                    Code.QUORUM, objection.subject(), name + " cannot be removed now: " + objection.getMessage());
        }
        Quorum.requireCopies(report, node);
        int others = map.nodes().size() - 1;
        return store(
                report,
                Placement.left(map, node.id(), spread(report), report.zones()),
                attempt.dryRun()
                        ? name + " can be removed; " + others + " would remain"
                        : name + " was removed from the map, which now has " + others + " nodes" + UNDO);
    }

    Plan replace(Change.ReplaceNode change) throws IOException, InterruptedException {
        ClusterReport report = attempt.reportIfAble(ABILITY);
        ClusterMap map = report.map();
        ClusterMap.Node node = report.nodeOrRemoved(change.node());
        String name = map.name(node);
        if (map.node(node.id()) == null) {
            return Plan.nothingToDo(name + " has already been removed");
        }
        requireNoOtherRemoval(report, node);
        ClusterMap.Node next = report.knows(change.successor()) ? report.node(change.successor()) : null;
        if (next == null || report.statusOf(next.id()) == null) {
            ClusterMap.Node staying = map.nodes().stream()
                    .filter(other -> !other.equals(node))
                    .findFirst()
                    .orElse(node);
            throw new Refusal(
                    Code.NODE_DOWN,
                    change.successor()
                            + " is not in the cluster, or is not responding. Start it with 'balsa node --join "
                            + staying.clusterAddress() + "'");
        }
        if (next.equals(node)) {
            throw new Refusal(Code.INVALID, name + " and " + change.successor() + " are the same node");
        }
        Quorum.requireCopies(report, node);
        String when = " when " + map.name(next) + " has all data";
        return store(
                report,
                Placement.replaced(map, node.id(), next.id()),
                attempt.dryRun()
                        ? name + " would leave" + when + "; " + (map.nodes().size() - 1) + " nodes would remain"
                        : name + " leaves" + when + UNDO);
    }

    /** The default would put every group on every node, so an election must not be mistaken for it. */
    private static PlacementPolicy.Spread spread(ClusterReport report) {
        return report.metadataLeader()
                .orElseThrow(() -> Refusal.unavailable("group 0 has no leader"))
                .policy()
                .spread();
    }

    private static void requireDrainedOrDown(ClusterReport report, ClusterMap.Node node) {
        if (!report.policy().drained().contains(node.id()) && report.statusOf(node.id()) != null) {
            String name = report.map().name(node);
            long replicas = report.map().groups().stream()
                    .filter(group -> group.members().contains(node.id()))
                    .count();
            throw new Refusal(
                    Code.NOT_DRAINED,
                    name + " is alive and has replicas of " + replicas + (replicas == 1 ? " group" : " groups")
                            + ". Drain it first: balsa cluster drain " + name
                            + ". Or remove it immediately: balsa cluster remove " + name);
        }
    }

    private static void requireNoOtherRemoval(ClusterReport report, ClusterMap.Node node) {
        String other = Membership.leaving(report);
        // A node that is down may be what the other removal waits for.
        if (other != null && report.statusOf(node.id()) != null) {
            throw new Refusal(
                    Code.CONFLICT, report.map().name(node) + " cannot be removed now: " + other + " is still leaving");
        }
    }

    private Plan store(ClusterReport report, ClusterMap after, String line) throws IOException, InterruptedException {
        attempt.store(after);
        String warning = Quorum.toleranceWarning(report, after);
        return new Plan(
                true,
                attempt.dryRun()
                        ? List.of(line, Copying.estimate(Copying.ofReplicas(report, after.groups())))
                        : List.of(line),
                warning == null ? List.of() : List.of(warning));
    }
}
