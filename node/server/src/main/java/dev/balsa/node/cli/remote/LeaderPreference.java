package dev.balsa.node.cli.remote;

import dev.balsa.node.client.ClusterReport;
import dev.balsa.node.client.ClusterVersions;
import dev.balsa.node.client.ConnectOptions;
import dev.balsa.node.client.MetadataClient;
import dev.balsa.node.cluster.SpecChange;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proxy.config.UserError;
import java.io.IOException;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Sets which node leads which group. The preference is part of the cluster spec, so it outlasts a failover. Used by one
 * thread.
 */
public final class LeaderPreference {
    private final Supplier<ClusterReport> reports;
    private final MetadataClient metadata;

    public LeaderPreference(Supplier<ClusterReport> reports, ConnectOptions access) {
        this.reports = reports;
        this.metadata = new MetadataClient(reports, access);
    }

    /**
     * Drains a node of all leadership, or undoes that.
     *
     * @param dryRun whether to only validate the change
     * @return false if the preference is already set
     */
    public boolean drain(ClusterMap.Node node, boolean is, boolean dryRun) throws IOException, InterruptedException {
        return change(new SpecChange.Drain(node, is), dryRun);
    }

    /** Makes a node the preferred leader of a group; otherwise like {@link #drain}. */
    public boolean lead(int group, ClusterMap.Node node, boolean dryRun) throws IOException, InterruptedException {
        ClusterReport report = reports.get();
        ClusterMap.Group row = group(report.map(), group);
        String name = report.map().name(node.id());
        if (!row.members().contains(node.id())) {
            throw new UserError(name + " has no replica of group " + group + ", which is on "
                    + report.map().names(row.members()));
        }
        return change(new SpecChange.PreferLeader(group, node), dryRun);
    }

    /** Clears the preferred leader of a group; otherwise like {@link #drain}. */
    public boolean leadByChoice(int group, boolean dryRun) throws IOException, InterruptedException {
        group(reports.get().map(), group);
        return change(new SpecChange.PreferLeader(group, null), dryRun);
    }

    /** @throws UserError if the group does not exist */
    static ClusterMap.Group group(ClusterMap map, int id) {
        ClusterMap.Group group = map.group(id);
        if (group == null) {
            String all = map.groups().stream()
                    .map(each -> Integer.toString(each.id()))
                    .collect(Collectors.joining(", "));
            throw new UserError("there is no group " + id + ": the cluster has " + all);
        }
        return group;
    }

    private boolean change(SpecChange change, boolean dryRun) throws IOException, InterruptedException {
        ClusterVersions.requireField(reports.get(), "wishes", "apply leader preferences");
        return metadata.apply(change, dryRun);
    }

    /** Returns the groups that a node currently leads. */
    public List<Integer> ledBy(ClusterMap.Node node) {
        return reports.get().leads().stream()
                .filter(lead -> node.equals(lead.leader()))
                .map(lead -> lead.group().id())
                .toList();
    }

    /** Waits until a node leads a group. Returns false on timeout. */
    public boolean awaitLeader(ClusterMap.Node node, int group, long untilNanos) throws InterruptedException {
        return Polling.until(untilNanos, () -> ledBy(node).contains(group));
    }

    /** Waits until other nodes lead all groups. Returns false on timeout. */
    public boolean awaitDrained(ClusterMap.Node node, long untilNanos) throws InterruptedException {
        return Polling.until(
                untilNanos,
                () -> reports.get().leads().stream()
                        .allMatch(lead -> lead.leader() != null && !node.equals(lead.leader())));
    }
}
