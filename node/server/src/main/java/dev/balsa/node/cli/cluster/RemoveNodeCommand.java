package dev.balsa.node.cli.cluster;

import dev.balsa.node.cli.parts.Subcommand;
import dev.balsa.node.cli.remote.AnyNode;
import dev.balsa.node.cli.remote.Copying;
import dev.balsa.node.cli.remote.Polling;
import dev.balsa.node.cli.remote.ReplicaCount;
import dev.balsa.node.client.ClusterReport;
import dev.balsa.node.client.ConnectOptions;
import dev.balsa.node.client.MetadataClient;
import dev.balsa.node.client.ReplicaHealth;
import dev.balsa.node.cluster.MapChange;
import dev.balsa.node.cluster.Placement;
import dev.balsa.node.state.metadata.PlacementPolicy;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proxy.config.UserError;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code balsa cluster remove}: removes a running or dead node. */
@Command(
        name = "remove",
        sortOptions = false,
        description = "Remove a running or dead node from the cluster. A running node transfers its leadership, serves"
                + " until it has left all groups, and then stops.",
        footer = {
            "",
            "To replace a node, first start the new one with 'balsa node --join HOST:PORT', and remove the old one",
            "when the new one has all data. If the removal is refused, the command prints the reason, changes",
            "nothing and exits with a nonzero status.",
            "",
            "Examples:",
            "  balsa cluster remove 3                              the node's number in 'balsa status'",
            "  balsa cluster remove db3 --wait 600 --addr db1:6379"
        })
final class RemoveNodeCommand extends Subcommand implements Callable<Integer> {
    private static final int LOOK_MILLIS = 500;

    @Parameters(paramLabel = "NODE",
            description = "Node to remove: its number in 'balsa status', its host, host:port or id.")
    @SuppressWarnings("NullAway.Init")
    private String name;

    @Mixin
    private final AnyNode cluster = new AnyNode();

    @Option(names = "--wait", paramLabel = "SECONDS",
            description = "Wait up to this many seconds until the node can be removed safely and has left all groups.")
    private int timeout;

    @Option(names = "--dry-run", description = "Check whether the node can be removed, without changing anything.")
    private boolean dryRun;

    @Override
    public Integer call() throws IOException, InterruptedException {
        ConnectOptions access = cluster.access();
        long until = System.nanoTime() + TimeUnit.SECONDS.toNanos(timeout);
        ClusterReport report = cluster.report(access);
        ClusterMap.Node node = report.node(name);
        String objection = objection(report, node);
        while (objection != null && System.nanoTime() - until < 0) {
            Thread.sleep(LOOK_MILLIS);
            report = cluster.report(access);
            objection = objection(report, node);
        }
        if (objection != null) {
            throw new UserError(report.map().name(node.id()) + " cannot be removed now: " + objection);
        }
        String what = report.map().name(node.id()) + " (" + node.clusterAddress() + ")";
        PlacementPolicy.Spread spread = ReplicaCount.desired(report);
        Map<String, String> zones = ReplicaCount.zones(report);
        if (dryRun) {
            say(what + " can be removed; " + (report.map().nodes().size() - 1) + " would remain");
            say(Copying.estimate(
                    Copying.ofReplicas(report, Placement.left(report.map(), node.id(), spread, zones).groups())));
            return 0;
        }
        ClusterMap map = new MetadataClient(() -> cluster.report(access), access)
                .apply(new MapChange.RemoveNode(node.id(), spread, zones));
        say(what + " was removed from the map, which now has " + map.nodes().size()
                + " nodes. To add it again, start it with an empty directory and 'join'");
        if (timeout > 0) {
            awaitGone(() -> cluster.again(access), node, until, timeout, this::say);
        }
        return 0;
    }

    private static @Nullable String objection(ClusterReport report, ClusterMap.Node node) {
        if (report.map().nodes().size() == 1) {
            throw new UserError("cannot remove the only node: stop it instead");
        }
        return ReplicaHealth.objection(report, node);
    }

    /** Waits until the node has left the Raft membership of every group. */
    static void awaitGone(Supplier<ClusterReport> reports, ClusterMap.Node node, long until, int timeout,
            Consumer<String> progress) throws InterruptedException {
        if (!Polling.forGroups(until, () -> reports.get().counting(node), progress)) {
            throw new UserError("timeout after " + timeout + " s: the node is still a member of some group. The"
                    + " removal continues in the background; see 'balsa status'");
        }
    }
}
