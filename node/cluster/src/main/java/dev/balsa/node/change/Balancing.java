package dev.balsa.node.change;

import dev.balsa.node.change.Outcome.Plan;
import dev.balsa.node.cluster.Placement;
import dev.balsa.node.cluster.PreferredLeaders;
import dev.balsa.node.state.metadata.ClusterSpec;
import dev.balsa.node.state.metadata.PlacementPolicy;
import dev.balsa.node.status.ClusterReport;
import dev.balsa.node.status.NodeStatus;
import dev.balsa.proto.cluster.ClusterMap;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Controls automatic balancing, and describes its next step. Stateless. */
public final class Balancing {
    private Balancing() {}

    static Plan set(Change.SetBalance change, Attempt attempt) throws IOException, InterruptedException {
        ClusterSpec spec = attempt.spec();
        var _ = attempt.reportIfAble("apply balancing settings");
        if (!attempt.store(spec, spec.policy().with(change.mode()))) {
            return Plan.nothingToDo("this mode is already set");
        }
        return Plan.of(
                attempt.dryRun()
                        ? "the mode of balancing would change"
                        : switch (change.mode()) {
                            case ON -> "automatic balancing is on; 'balsa cluster balance off' disables it";
                            case OFF -> "automatic balancing is off; 'balsa cluster balance on' enables it";
                            case NOW -> "rebalancing leaders";
                        });
    }

    /** Returns a sentence that describes the next step, or the reason why there is none. */
    public static String next(ClusterReport report) {
        PlacementPolicy policy = report.policy();
        if (policy.balance() == PlacementPolicy.Balance.OFF) {
            return "off, until 'balsa cluster balance on'";
        }
        List<String> next = new ArrayList<>(replicas(report, policy.spread()));
        for (ClusterReport.Lead lead : report.leads()) {
            if (lead.leader() == null) {
                return "waiting: group " + lead.group().id() + " has no leader";
            }
            ClusterMap.Node preferred = report.map().node(PreferredLeaders.of(report.map(), lead.group(), policy));
            boolean asked = report.map().groups().size() > 1
                    || policy.leaders().containsKey(lead.group().id())
                    || policy.drained().contains(lead.leader().id());
            if (asked && preferred != null && !preferred.equals(lead.leader())) {
                next.add("group " + lead.group().id() + " leader moves from "
                        + report.map().name(lead.leader().id()) + " to "
                        + report.map().name(preferred.id()) + " once up to date");
            }
        }
        String byLoad = report.metadataLeader().map(NodeStatus::balance).orElse("");
        return !next.isEmpty()
                ? next.getFirst()
                : byLoad.isEmpty() ? "nothing to do: leaders and replicas are balanced" : byLoad;
    }

    private static List<String> replicas(ClusterReport report, PlacementPolicy.Spread spread) {
        ClusterMap map = report.map();
        List<String> next = new ArrayList<>();
        if (!spread.isAll()) {
            for (ClusterReport.Answer answer : report.answers()) {
                if (answer.report() == null) {
                    next.add(report.map().name(answer.node().id()) + " is down: its replicas move to nodes with enough"
                            + " memory after replace-dead-after-seconds");
                }
            }
            List<ClusterMap.Group> placed = Placement.of(map, spread, Placement.zones(map, report.zones()));
            placed.stream()
                    .filter(group -> !map.groups().contains(group))
                    .forEach(group -> next.add("replicas of group " + group.id() + " will move"));
        }
        return next;
    }
}
