package dev.balsa.node.change;

import dev.balsa.node.change.Outcome.Plan;
import dev.balsa.node.change.Outcome.Progress;
import dev.balsa.node.change.Refusal.Code;
import dev.balsa.node.cluster.Placement;
import dev.balsa.node.controller.PlacementController;
import dev.balsa.node.state.metadata.ClusterSpec;
import dev.balsa.node.state.metadata.PlacementPolicy;
import dev.balsa.node.status.ClusterReport;
import dev.balsa.proto.cluster.ClusterMap;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Sets how many nodes have a replica of each group. The placement controller chooses the nodes. */
record ReplicaRules(Attempt attempt) {
    Plan set(Change.SetReplicas change) throws IOException, InterruptedException {
        ClusterSpec spec = attempt.spec();
        ClusterReport report = attempt.reportIfAble("move replicas");
        ClusterMap map = report.map();
        PlacementPolicy.Spread next = spread(change, report);
        List<ClusterMap.Group> placed = Placement.of(map, next, Placement.zones(map, report.zones()));
        // A leader may have failed between the two writes below, and only a repetition completes the change.
        boolean interrupted = next.isAll() && spec.policy().spread().isAll() && !placed.equals(map.groups());
        if (!interrupted) {
            validate(spec, report, next);
        }
        if (attempt.dryRun()) {
            return Plan.of(describe(report, placed), "nothing to do");
        }
        if (!attempt.store(spec, spec.policy().with(next))
                && progress(report, next).done()) {
            return Plan.nothingToDo("the replicas are already in place");
        }
        if (next.isAll() && !placed.equals(map.groups())) {
            // The placement controller is idle from now on.
            attempt.store(map.withGroups(placed));
        }
        return Plan.of("replicas are moving" + (next.isAll() ? "" : "; 'balsa cluster replicas all' reverts this"));
    }

    private static PlacementPolicy.Spread spread(Change.SetReplicas change, ClusterReport report) {
        int replicas = change.replicas();
        if (replicas == 0) {
            return PlacementPolicy.Spread.ALL;
        }
        if (replicas % 2 != 1) {
            throw new Refusal(
                    Code.INVALID,
                    (replicas < 0
                                    ? "the number of replicas is negative"
                                    : replicas + " replicas tolerate no more failures than " + (replicas - 1))
                            + ": use an odd number, or 'all'");
        }
        return new PlacementPolicy.Spread(
                replicas,
                change.fullReplica().map(name -> report.node(name).id()).orElse(""));
    }

    private void validate(ClusterSpec spec, ClusterReport report, PlacementPolicy.Spread next)
            throws IOException, InterruptedException {
        ClusterMap map = report.map();
        GroupRules.requireCapacity(map.groups().size(), map.nodes().size(), next);
        Conflicts.requireAllNodes(report, "its replicas may have to move");
        if (!next.isAll() && next.whole().isEmpty()) {
            requireNoFullCopies(map, next);
        }
        Conflicts.requireNoResharding(spec);
        Conflicts.requireNoMigration(attempt.slots(map).values());
        if (!next.equals(spec.policy().spread())) {
            Conflicts.requireNoReplicaChange(report, spec.policy());
            Conflicts.requireSettledMembers(report);
        }
        Refusal obstacle = obstacle(report, spec.policy().balance(), next);
        if (obstacle != null) {
            throw obstacle;
        }
    }

    private void requireNoFullCopies(ClusterMap map, PlacementPolicy.Spread next)
            throws IOException, InterruptedException {
        for (ClusterMap.Node node : map.nodes()) {
            if (!List.of("", "0").contains(attempt.setting(node, "feed-max-bytes"))) {
                throw new Refusal(
                        Code.SETTINGS,
                        map.name(node) + " has 'feed-max-bytes' set, which requires a node with every"
                                + " group. Choose one: balsa cluster replicas " + next.replicas()
                                + " --full-replica NODE");
            }
        }
    }

    /** Returns why the placement controller would never reach a spread, or null. */
    static @Nullable Refusal obstacle(
            ClusterReport report, PlacementPolicy.Balance balance, PlacementPolicy.Spread spread) {
        ClusterMap map = report.map();
        if (spread.isAll() || map.groups().stream().allMatch(group -> isPlaced(map, group, spread))) {
            return null;
        }
        if (balance == PlacementPolicy.Balance.OFF) {
            return new Refusal(
                    Code.SETTINGS,
                    "replicas do not move while automatic balancing is off. First run: balsa cluster balance on");
        }
        String full = PlacementController.lacksMemory(
                map, Placement.of(map, spread, Placement.zones(map, report.zones())), report.statuses());
        return full.isEmpty()
                ? null
                : new Refusal(
                        Code.CAPACITY,
                        map.name(full) + " has too little free memory for its new replicas: give it more"
                                + " memory or a higher maxmemory, or add a node");
    }

    /** Returns whether the map lists the desired number of members for a group, including the full replica. */
    static boolean isPlaced(ClusterMap map, ClusterMap.Group group, PlacementPolicy.Spread desired) {
        int nodes = map.nodes().size();
        boolean all = desired.isAll() || group.id() == 0;
        return group.members().size() == (all ? nodes : Math.min(nodes, desired.replicas()))
                && (map.node(desired.whole()) == null || group.members().contains(desired.whole()));
    }

    private static List<String> describe(ClusterReport report, List<ClusterMap.Group> placed) {
        List<String> lines = new ArrayList<>();
        for (ClusterMap.Group after : placed) {
            ClusterMap.Group before = report.group(after.id());
            String added = namesOnlyIn(after, before, report.map());
            String removed = namesOnlyIn(before, after, report.map());
            if (!added.isEmpty() || !removed.isEmpty()) {
                lines.add("group " + after.id() + (added.isEmpty() ? "" : " would be added to " + added)
                        + (added.isEmpty() || removed.isEmpty() ? "" : " and")
                        + (removed.isEmpty() ? "" : " would be removed from " + removed));
            }
        }
        if (!lines.isEmpty()) {
            lines.add(Copying.estimate(Copying.ofReplicas(report, placed)));
        }
        return lines;
    }

    private static String namesOnlyIn(ClusterMap.Group one, ClusterMap.Group other, ClusterMap map) {
        return one.members().stream()
                .filter(id -> !other.members().contains(id))
                .map(map::name)
                .sorted()
                .collect(Collectors.joining(", "));
    }

    Progress progress(Change.SetReplicas change) throws IOException, InterruptedException {
        ClusterReport report = attempt.report();
        return progress(report, spread(change, report));
    }

    private static Progress progress(ClusterReport report, PlacementPolicy.Spread desired) {
        return Membership.progress(report, group -> isPlaced(report.map(), group, desired));
    }
}
