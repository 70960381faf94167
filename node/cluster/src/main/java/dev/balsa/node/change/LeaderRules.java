package dev.balsa.node.change;

import dev.balsa.node.change.Outcome.Plan;
import dev.balsa.node.change.Outcome.Progress;
import dev.balsa.node.change.Refusal.Code;
import dev.balsa.node.state.metadata.ClusterSpec;
import dev.balsa.node.state.metadata.PlacementPolicy;
import dev.balsa.node.status.ClusterReport;
import dev.balsa.proto.cluster.ClusterMap;
import java.io.IOException;
import java.util.List;

/** Sets which node leads which group. The preference is part of the spec, so it outlasts a failover. */
record LeaderRules(Attempt attempt) {
    private static final String ABILITY = "apply leader preferences";

    Plan drain(Change.Drain change) throws IOException, InterruptedException {
        ClusterSpec spec = attempt.spec();
        ClusterReport report = attempt.reportIfAble(ABILITY);
        ClusterMap.Node node = report.node(change.node());
        String name = report.map().name(node);
        PlacementPolicy policy = spec.policy().drain(node.id(), change.drained());
        if (!change.drained()) {
            return !attempt.store(spec, policy)
                    ? Plan.nothingToDo(name + " is not drained")
                    : Plan.of(name + (attempt.dryRun() ? " would" : " may") + " lead again; 'balsa cluster drain "
                            + name + "' drains it");
        }
        requireLeaders(report.map(), policy);
        boolean changes = attempt.store(spec, policy);
        if (attempt.dryRun()) {
            List<Integer> led = ledBy(report, node);
            return !changes
                    ? Plan.nothingToDo(name + " is already drained")
                    : Plan.of(name + " would be drained; it currently leads "
                            + (led.isEmpty() ? "no group" : Phrases.groups(led)));
        }
        String undo = "; 'balsa cluster drain " + name + " --undo' reverts this";
        return changes
                ? Plan.of(name + " is being drained" + undo)
                : Plan.unchanged(name + " is already drained" + undo);
    }

    private static void requireLeaders(ClusterMap map, PlacementPolicy policy) {
        for (ClusterMap.Group group : map.groups()) {
            if (policy.drained().containsAll(group.members())) {
                throw new Refusal(
                        Code.DRAINED,
                        group.members().size() == 1
                                ? "cannot drain the only node: no other node could lead"
                                : "no node would be left to lead group " + group.id() + ": "
                                        + map.names(group.members())
                                        + " would all be drained. Undo the drain of one of them first: balsa cluster"
                                        + " drain NODE --undo");
            }
        }
    }

    Plan prefer(Change.PreferLeader change) throws IOException, InterruptedException {
        if (change.groups().isEmpty()) {
            throw new Refusal(Code.INVALID, "specify at least one group");
        }
        ClusterSpec spec = attempt.spec();
        ClusterReport report = attempt.reportIfAble(ABILITY);
        ClusterMap.Node node = report.node(change.node());
        String name = report.map().name(node);
        PlacementPolicy policy = spec.policy();
        for (int group : change.groups()) {
            List<String> members = report.group(group).members();
            if (!members.contains(node.id())) {
                throw new Refusal(
                        Code.INVALID,
                        name + " has no replica of group " + group + ", which is on "
                                + report.map().names(members));
            }
            policy = policy.lead(group, node.id());
        }
        requireNotDrained(report.map(), policy, node);
        boolean changes = attempt.store(spec, policy);
        String groups = Phrases.groups(change.groups());
        if (attempt.dryRun()) {
            boolean leads = ledBy(report, node).containsAll(change.groups());
            return !changes && leads
                    ? Plan.nothingToDo(name + " leads " + groups)
                    : Plan.of(name + " would lead " + groups
                            + (leads ? " whenever it is up; it is the current leader" : ""));
        }
        String role = "the preferred leader of " + groups + "; 'balsa cluster lead "
                + (change.groups().size() == 1 ? change.groups().getFirst() : "GROUP") + " --undo' reverts this";
        return changes ? Plan.of(name + " is " + role) : Plan.unchanged(name + " is already " + role);
    }

    static void requireNotDrained(ClusterMap map, PlacementPolicy policy, ClusterMap.Node node) {
        if (policy.drained().contains(node.id())) {
            throw new Refusal(
                    Code.DRAINED,
                    map.name(node) + " is drained and cannot lead. Undo the drain first: balsa cluster drain "
                            + map.name(node) + " --undo");
        }
    }

    Plan clear(Change.ClearLeader change) throws IOException, InterruptedException {
        ClusterSpec spec = attempt.spec();
        int group = attempt.reportIfAble(ABILITY).group(change.group()).id();
        return attempt.store(spec, spec.policy().lead(group, null))
                ? Plan.of("the cluster " + (attempt.dryRun() ? "would choose" : "chooses") + " the leader of group "
                        + group)
                : Plan.nothingToDo("no preferred leader is set for group " + group);
    }

    Progress progress(Change.Drain change) throws IOException, InterruptedException {
        ClusterReport report = attempt.report();
        ClusterMap.Node node = report.nodeOrRemoved(change.node());
        List<Integer> led = ledBy(report, node);
        if (!change.drained() || led.isEmpty() && report.hasLeaders()) {
            return Progress.done(report.map());
        }
        return Progress.pending(
                led.isEmpty()
                        ? "a group has no leader"
                        : report.map().name(node) + " still leads " + Phrases.groups(led)
                                + " because no other member is up to date",
                led.size(),
                0);
    }

    Progress progress(Change.PreferLeader change) throws IOException, InterruptedException {
        ClusterReport report = attempt.report();
        ClusterMap.Node node = report.node(change.node());
        return ledBy(report, node).containsAll(change.groups())
                ? Progress.done(report.map())
                : Progress.pending(
                        report.map().name(node) + " is down or not up to date",
                        change.groups().size(),
                        0);
    }

    private static List<Integer> ledBy(ClusterReport report, ClusterMap.Node node) {
        return report.leads().stream()
                .filter(lead -> node.equals(lead.leader()))
                .map(lead -> lead.group().id())
                .toList();
    }
}
