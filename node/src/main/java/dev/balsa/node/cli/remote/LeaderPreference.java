package dev.balsa.node.cli.remote;

import dev.balsa.node.client.ClusterReport;
import dev.balsa.node.client.ConnectOptions;
import dev.balsa.node.client.ReplicaHealth;
import dev.balsa.node.client.UserError;
import dev.balsa.node.state.metadata.PlacementPolicy;
import dev.balsa.proto.cluster.ClusterMap;
import java.io.IOException;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * Who is to lead which group. The first group keeps the wish, and whoever leads a group follows it, also after the next
 * failover. Used by one thread.
 */
public final class LeaderPreference {
    private final Supplier<ClusterReport> reports;
    private final SpecChange plan;

    public LeaderPreference(Supplier<ClusterReport> reports, ConnectOptions access) {
        this.reports = reports;
        this.plan = new SpecChange(reports, access);
    }

    /**
     * Has a node lead nothing, or lead again.
     *
     * @param dryRun only asks whether it can be
     * @return false: so it is wished already
     */
    public boolean drain(ClusterMap.Node node, boolean is, boolean dryRun) throws IOException, InterruptedException {
        return change(dryRun, policy -> {
            if (is) {
                requireOthers(policy.drain(node.id(), true));
            }
            return policy.drain(node.id(), is);
        });
    }

    private void requireOthers(PlacementPolicy policy) {
        ClusterReport report = reports.get();
        for (ClusterMap.Group group : report.map().groups()) {
            if (policy.drained().containsAll(group.members())) {
                throw new UserError(group.members().size() == 1 ? "it is the only node: nobody else could lead"
                        : "nobody would be left to lead group " + group.id() + ": "
                                + names(report, group.members()) + " would all be drained. Have one lead again first:"
                                + " balsa cluster drain NODE --undo");
            }
        }
    }

    private static String names(ClusterReport report, List<String> ids) {
        return ids.stream().map(id -> ReplicaHealth.name(report, id)).collect(Collectors.joining(", "));
    }

    /** Has a node lead a group from now on; as {@link #drain}. */
    public boolean lead(int group, ClusterMap.Node node, boolean dryRun) throws IOException, InterruptedException {
        ClusterReport report = reports.get();
        ClusterMap.Group row = group(report.map(), group);
        String name = ReplicaHealth.name(report, node.id());
        if (!row.members().contains(node.id())) {
            throw new UserError(name + " has no replica of group " + group + ", which is on "
                    + names(report, row.members()));
        }
        return change(dryRun, policy -> {
            if (policy.drained().contains(node.id())) {
                throw new UserError(name + " is drained and leads nothing. Have it lead again first: balsa cluster"
                        + " drain " + node.clusterAddress() + " --undo");
            }
            return policy.lead(group, node.id());
        });
    }

    /** Lets the cluster choose who leads a group; as {@link #drain}. */
    public boolean leadByChoice(int group, boolean dryRun) throws IOException, InterruptedException {
        group(reports.get().map(), group);
        return change(dryRun, policy -> policy.lead(group, null));
    }

    /** @throws UserError if there is none of that number */
    static ClusterMap.Group group(ClusterMap map, int id) {
        ClusterMap.Group group = map.group(id);
        if (group == null) {
            String all = map.groups().stream()
                    .map(each -> Integer.toString(each.id())).collect(Collectors.joining(", "));
            throw new UserError("there is no group " + id + ": the cluster has " + all);
        }
        return group;
    }

    private boolean change(boolean dryRun, UnaryOperator<PlacementPolicy> change)
            throws IOException, InterruptedException {
        requireNewNodes(reports.get());
        PlacementPolicy now = plan.now().policy();
        if (change.apply(now).equals(now)) {
            return false;
        }
        if (!dryRun) {
            var _ = plan.apply(before -> before.with(change.apply(before.policy())));
        }
        return true;
    }

    /** One that does not know of wishes could not read them. */
    private static void requireNewNodes(ClusterReport report) {
        for (ClusterReport.Answer answer : report.answers()) {
            if (answer.report() != null && !answer.report().fields().containsKey("wishes")) {
                throw new UserError(ReplicaHealth.name(report, answer.node().id())
                        + " runs an older version, which cannot"
                        + " read such wishes: upgrade it first");
            }
        }
    }

    /** The groups that a node leads now. */
    public List<Integer> ledBy(ClusterMap.Node node) {
        return reports.get().leads().stream().filter(lead -> node.equals(lead.leader()))
                .map(lead -> lead.group().id()).toList();
    }

    /** Waits until the groups that a node leads are as they are to be. @return whether it came to that in time */
    public boolean await(ClusterMap.Node node, Predicate<List<Integer>> desired, long untilNanos)
            throws InterruptedException {
        return Polling.until(untilNanos, () -> desired.test(ledBy(node)));
    }
}
