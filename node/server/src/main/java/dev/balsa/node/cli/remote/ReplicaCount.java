package dev.balsa.node.cli.remote;

import dev.balsa.node.client.ClusterReport;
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
import java.util.function.Consumer;
import java.util.stream.Collectors;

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

    /** Returns the zone that each node reports, by node id. */
    public static Map<String, String> zones(ClusterReport report) {
        Map<String, String> zones = new TreeMap<>();
        report.answers().stream().filter(answer -> answer.report() != null)
                .forEach(answer -> zones.put(answer.node().id(), answer.report().text("zone")));
        return zones;
    }

    /** @throws UserError if the change is currently impossible */
    private ClusterReport able(PlacementPolicy.Spread next) throws IOException, InterruptedException {
        ClusterReport report = reports.ask(List.of(List.of("CONFIG", "GET", "backup-to", "feed-max-bytes")));
        if (next.replicas() % 2 == 0 && !next.isAll()) {
            throw new UserError(next.replicas() + " replicas tolerate no more failures than " + (next.replicas() - 1)
                    + ": use an odd number, or 'all'");
        }
        GroupCount.requireCapacity(report.map().groups().size(), report.map().nodes().size(), next);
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
        ClusterSpec now = metadata.spec();
        if (!now.isDone() || new SlotRequests(this::report, access).left(report.map()) > 0) {
            throw new UserError("resharding or a slot migration is in progress: wait until it has finished, or stop it"
                    + " with 'balsa cluster cancel'");
        }
        return report;
    }

    /** Describes what the request would do, in one sentence for each step. */
    public List<String> plan(PlacementPolicy.Spread next) throws IOException, InterruptedException {
        ClusterReport report = able(next);
        ClusterMap map = report.map();
        List<String> lines = new ArrayList<>();
        List<ClusterMap.Group> placed = Placement.of(map, next, Placement.zones(map, zones(report)));
        for (ClusterMap.Group group : placed) {
            Set<String> before = new HashSet<>(members(map, group.id()));
            Set<String> leaving = new HashSet<>(before);
            leaving.removeAll(group.members());
            Set<String> coming = new HashSet<>(group.members());
            coming.removeAll(before);
            if (!leaving.isEmpty() || !coming.isEmpty()) {
                lines.add("group " + group.id() + (coming.isEmpty() ? ""
                        : " would be added to " + names(report, coming))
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
        ClusterReport report = able(next);
        if (metadata.spec().policy().spread().equals(next) && notThere(report, next).isEmpty()) {
            return false;
        }
        var _ = metadata.apply(new SpecChange.SetReplicas(next), false);
        if (next.isAll()) {
            // The placement controller is idle from now on.
            var _ = metadata.apply(new MapChange.ReplicateEverywhere());
        }
        return true;
    }

    /** Waits until all replicas are in place. Returns false on timeout. */
    public boolean await(PlacementPolicy.Spread next, long untilNanos, Consumer<String> progress)
            throws InterruptedException {
        return Polling.forGroups(untilNanos, () -> notThere(report(), next), progress);
    }

    /** Returns the groups whose membership differs from the desired size or from the map. */
    private static List<Integer> notThere(ClusterReport report, PlacementPolicy.Spread desired) {
        int nodes = report.map().nodes().size();
        return report.leads().stream().filter(lead -> {
            boolean all = desired.isAll() || lead.group().id() == 0;
            List<String> members = lead.group().members();
            return lead.report() == null || members.size() != (all ? nodes : Math.min(nodes, desired.replicas()))
                    || !Set.of(lead.report().text("members").split(",", -1)).equals(Set.copyOf(members));
        }).map(lead -> lead.group().id()).toList();
    }
}
