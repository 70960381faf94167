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
import java.io.PrintWriter;
import java.util.List;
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

/** {@code balsa cluster remove}: a node that is dead, or no longer wanted. */
@Command(
        name = "remove",
        sortOptions = false,
        description = "Takes a node out of the cluster, dead or alive. Who lives hands over what it leads, serves until"
                + " the others go on without it, and stops.",
        footer = {
            "",
            "To replace a node, start the new one first: balsa node --join HOST:PORT. The old one is then removed when",
            "the new one has all data. Exit status: 0, or 1 with the reason; then nothing has changed.",
            "",
            "Examples:",
            "  balsa cluster remove 3                              as 'balsa status' numbers the nodes",
            "  balsa cluster remove db3 --wait 600 --addr db1:6379"
        })
final class RemoveNodeCommand extends Subcommand implements Callable<Integer> {
    private static final int LOOK_MILLIS = 500;

    @Parameters(paramLabel = "NODE", description = "Its number in 'balsa status', its host, host:port, or id.")
    @SuppressWarnings("NullAway.Init")
    private String name;

    @Mixin
    @SuppressWarnings("NullAway.Init")
    private AnyNode cluster;

    @Option(names = "--wait", paramLabel = "SECONDS",
            description = "Waits at most so long until it can be removed, and all groups go on without it.")
    private int timeout;

    @Option(names = "--dry-run", description = "Only says whether it could be done.")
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
        PrintWriter out = spec.commandLine().getOut();
        String what = report.map().name(node.id()) + " (" + node.clusterAddress() + ")";
        PlacementPolicy.Spread spread = ReplicaCount.desired(report);
        Map<String, String> zones = ReplicaCount.zones(report);
        if (dryRun) {
            out.println(what + " can be removed; " + (report.map().nodes().size() - 1) + " would be left");
            out.println(Copying.estimate(
                    Copying.ofReplicas(report, Placement.left(report.map(), node.id(), spread, zones).groups())));
            out.flush();
            return 0;
        }
        ClusterMap map = new MetadataClient(() -> cluster.report(access), access)
                .apply(new MapChange.RemoveNode(node.id(), spread, zones));
        out.println(what + " is removed from the map, which has " + map.nodes().size() + " nodes now. To take it back,"
                + " start it with an empty directory and 'join'");
        out.flush();
        if (timeout > 0) {
            awaitGone(() -> cluster.again(access, List.of()), node, until, timeout, this::say);
        }
        return 0;
    }

    private static @Nullable String objection(ClusterReport report, ClusterMap.Node node) {
        if (report.map().nodes().size() == 1) {
            throw new UserError("it is the only node: stop it instead");
        }
        return ReplicaHealth.objection(report, node);
    }

    /** Waits until all groups go on without it. */
    static void awaitGone(Supplier<ClusterReport> reports, ClusterMap.Node node, long until, int timeout,
            Consumer<String> progress) throws InterruptedException {
        if (!Polling.forGroups(until, () -> reports.get().counting(node), progress)) {
            throw new UserError("after " + timeout + " s some group still counts it; they go on by themselves, see"
                    + " 'balsa status'");
        }
    }
}
