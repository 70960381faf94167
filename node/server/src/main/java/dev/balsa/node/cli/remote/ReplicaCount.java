package dev.balsa.node.cli.remote;

import dev.balsa.node.client.ClusterReport;
import dev.balsa.node.client.ClusterVersions;
import dev.balsa.node.client.ConnectOptions;
import dev.balsa.node.client.MetadataClient;
import dev.balsa.node.cluster.MapChange;
import dev.balsa.node.cluster.Placement;
import dev.balsa.node.cluster.SpecChange;
import dev.balsa.node.state.metadata.ClusterSpec;
import dev.balsa.node.state.metadata.PlacementPolicy;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.internal.NodeReport;
import dev.balsa.proxy.config.UserError;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Sets how many nodes have a replica of each group. The placement controller chooses the nodes. Used by one thread. */
public final class ReplicaCount {
    private final ConnectOptions access;
    private final Reports reports;
    private final MetadataClient metadata;

    /** Queries all nodes. */
    @FunctionalInterface
    public interface Reports {
        /** @param questions additional commands to send to each node */
        ClusterReport ask(List<List<String>> questions);
    }

    public ReplicaCount(Reports reports, ConnectOptions access) {
        this.access = access;
        this.reports = reports;
        this.metadata = new MetadataClient(this::report, access);
    }

    private ClusterReport report() {
        return reports.ask(List.of());
    }

    /** Returns the desired spread, as the leader of the metadata group reports it. */
    public static PlacementPolicy.Spread desired(ClusterReport report) {
        return Balance.policy(report).spread();
    }

    /** @throws UserError if the change is currently impossible */
    private ClusterReport able(ClusterSpec spec, PlacementPolicy.Spread next) throws IOException, InterruptedException {
        ClusterReport report = reports.ask(List.of(List.of("CONFIG", "GET", "backup-to", "feed-max-bytes")));
        if (next.replicas() % 2 == 0 && !next.isAll()) {
            throw new UserError(next.replicas() + " replicas tolerate no more failures than " + (next.replicas() - 1)
                    + ": use an odd number, or 'all'");
        }
        GroupCount.requireCapacity(
                report.map().groups().size(), report.map().nodes().size(), next);
        for (ClusterReport.Answer answer : report.answers()) {
            String node = report.map().name(answer.node().id());
            if (answer.report() == null) {
                throw new UserError(node + " is not responding, and its replicas may have to move: start it, or remove"
                        + " it with 'balsa cluster remove'");
            }
            if (!answer.report().has("zone")) {
                throw new UserError(node + " runs an older release, which cannot move replicas: upgrade it first");
            }
            NodeReport settings = answer.extraReport(0);
            boolean copies = !settings.text("backup-to").isEmpty()
                    || !List.of("", "0").contains(settings.text("feed-max-bytes"));
            if (copies && !next.isAll() && next.whole().isEmpty()) {
                throw new UserError(node + " has 'backup-to' or 'feed-max-bytes' set, which requires a node with every"
                        + " group. Choose one: balsa cluster replicas " + next.replicas() + " --full-replica NODE");
            }
        }
        Conflicts.requireNoResharding(spec);
        Conflicts.requireNoMigration(
                new SlotRequests(this::report, access).states(report.map()).values());
        if (!next.equals(spec.policy().spread())) {
            Conflicts.requireNoReplicaChange(report, spec.policy());
            Conflicts.requireSettledMembers(report);
        }
        String obstacle = obstacle(report, spec.policy().balance(), next);
        if (obstacle != null) {
            throw new UserError(obstacle);
        }
        return report;
    }

    private ClusterSpec spec() throws IOException, InterruptedException {
        ClusterVersions.requireResharding(report());
        return metadata.spec();
    }

    /** Returns why the placement controller would never reach a spread, or null. */
    static @Nullable String obstacle(
            ClusterReport report, PlacementPolicy.Balance balance, PlacementPolicy.Spread spread) {
        ClusterMap map = report.map();
        if (spread.isAll() || map.groups().stream().allMatch(group -> isPlaced(map, group, spread))) {
            return null;
        }
        if (balance == PlacementPolicy.Balance.OFF) {
            return "replicas do not move while automatic balancing is off. First run: balsa cluster balance on";
        }
        Map<Integer, Long> bytes = new TreeMap<>();
        report.leads().forEach(lead -> bytes.put(lead.group().id(), Copying.bytes(lead)));
        Map<String, Long> room = new TreeMap<>();
        for (ClusterMap.Node node : map.nodes()) {
            NodeReport status = report.statusOf(node.id());
            room.put(
                    node.id(),
                    status == null ? 0 : status.has("room-bytes") ? status.number("room-bytes") : Long.MAX_VALUE);
        }
        String full = Placement.full(
                map.groups(), Placement.of(map, spread, Placement.zones(map, report.zones())), bytes, room);
        return full.isEmpty()
                ? null
                : map.name(full) + " has too little free memory for its new replicas: give it more"
                        + " memory or a higher maxmemory, or add a node";
    }

    /** Returns whether the map lists the desired number of members for a group, including the full replica. */
    static boolean isPlaced(ClusterMap map, ClusterMap.Group group, PlacementPolicy.Spread desired) {
        int nodes = map.nodes().size();
        boolean all = desired.isAll() || group.id() == 0;
        return group.members().size() == (all ? nodes : Math.min(nodes, desired.replicas()))
                && (map.node(desired.whole()) == null || group.members().contains(desired.whole()));
    }

    /** Describes what the request would do, in one sentence for each step. */
    public List<String> plan(PlacementPolicy.Spread next) throws IOException, InterruptedException {
        ClusterReport report = able(spec(), next);
        ClusterMap map = report.map();
        List<String> lines = new ArrayList<>();
        List<ClusterMap.Group> placed = Placement.of(map, next, Placement.zones(map, report.zones()));
        for (ClusterMap.Group group : placed) {
            Set<String> before = new HashSet<>(members(map, group.id()));
            Set<String> leaving = new HashSet<>(before);
            leaving.removeAll(group.members());
            Set<String> coming = new HashSet<>(group.members());
            coming.removeAll(before);
            if (!leaving.isEmpty() || !coming.isEmpty()) {
                lines.add(
                        "group " + group.id() + (coming.isEmpty() ? "" : " would be added to " + names(report, coming))
                                + (coming.isEmpty() || leaving.isEmpty() ? "" : " and")
                                + (leaving.isEmpty() ? "" : " would be removed from " + names(report, leaving)));
            }
        }
        if (!lines.isEmpty()) {
            lines.add(Copying.estimate(Copying.ofReplicas(report, placed)));
        }
        return lines;
    }

    private static List<String> members(ClusterMap map, int group) {
        ClusterMap.Group row = map.group(group);
        return row == null ? List.of() : row.members();
    }

    private static String names(ClusterReport report, Set<String> ids) {
        return ids.stream().map(id -> report.map().name(id)).sorted().collect(Collectors.joining(", "));
    }

    /** Stores the request. Returns false if it is already in effect. */
    public boolean setDesired(PlacementPolicy.Spread next) throws IOException, InterruptedException {
        ClusterSpec spec;
        do {
            spec = spec();
            ClusterReport report = able(spec, next);
            if (spec.policy().spread().equals(next) && notThere(report, next).isEmpty()) {
                return false;
            }
        } while (!metadata.tryApply(spec, new SpecChange.SetReplicas(next)));
        if (next.isAll()) {
            // The placement controller is idle from now on.
            var _ = metadata.apply(new MapChange.ReplicateEverywhere());
        }
        return true;
    }

    /** Waits until all replicas are in place. Returns false on timeout. */
    public boolean await(PlacementPolicy.Spread next, long untilNanos, ChangeProgress progress)
            throws InterruptedException {
        return MembershipChanges.await(this::report, report -> notThere(report, next), untilNanos, progress);
    }

    /** Returns the groups whose membership differs from the desired one or from the map. */
    private static List<Integer> notThere(ClusterReport report, PlacementPolicy.Spread desired) {
        return report.leads().stream()
                .filter(lead -> !isPlaced(report.map(), lead.group(), desired) || !MembershipChanges.isSettled(lead))
                .map(lead -> lead.group().id())
                .toList();
    }
}
