package dev.balsa.node.cli.remote;

import dev.balsa.node.client.ClusterReport;
import dev.balsa.node.client.ClusterVersions;
import dev.balsa.node.client.ConnectOptions;
import dev.balsa.node.client.MetadataClient;
import dev.balsa.node.cluster.Placement;
import dev.balsa.node.cluster.PreferredLeaders;
import dev.balsa.node.cluster.SpecChange;
import dev.balsa.node.state.metadata.PlacementPolicy;
import dev.balsa.proto.cluster.ClusterMap;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/** Controls automatic balancing, and describes its next step. Used by one thread. */
public final class Balance {
    private final Supplier<ClusterReport> reports;
    private final MetadataClient metadata;

    public Balance(Supplier<ClusterReport> reports, ConnectOptions access) {
        this.reports = reports;
        this.metadata = new MetadataClient(reports, access);
    }

    /** Enables or disables balancing, or requests it immediately. Returns false if that mode is already set. */
    public boolean set(PlacementPolicy.Balance next) throws IOException, InterruptedException {
        ClusterVersions.requireField(reports.get(), "room-bytes", "apply balancing settings");
        return metadata.apply(new SpecChange.SetBalance(next), false);
    }

    /** Returns the policy, as the leader of the metadata group reports it. */
    static PlacementPolicy policy(ClusterReport report) {
        return PlacementPolicy.of(ofFirstLeader(report, "wishes"));
    }

    private static String ofFirstLeader(ClusterReport report, String field) {
        ClusterMap.Node leader = report.leads().getFirst().leader();
        return report.answers().stream()
                .filter(answer -> answer.report() != null && answer.node().equals(leader))
                .map(answer -> answer.report().text(field))
                .findFirst()
                .orElse("");
    }

    /** Returns a sentence that describes the next step, or the reason why there is none. */
    public static String next(ClusterReport report) {
        PlacementPolicy policy = policy(report);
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
        String byLoad = ofFirstLeader(report, "balance");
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
