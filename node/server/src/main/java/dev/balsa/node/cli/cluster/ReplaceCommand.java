package dev.balsa.node.cli.cluster;

import dev.balsa.node.cli.parts.Subcommand;
import dev.balsa.node.cli.remote.AnyNode;
import dev.balsa.node.cli.remote.Copying;
import dev.balsa.node.cli.remote.Polling;
import dev.balsa.node.client.ClusterReport;
import dev.balsa.node.client.ConnectOptions;
import dev.balsa.node.client.MetadataClient;
import dev.balsa.node.cluster.MapChange;
import dev.balsa.node.cluster.Placement;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proxy.config.UserError;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code balsa cluster replace}: replaces a running or dead node with another. */
@Command(
        name = "replace",
        sortOptions = false,
        description = "Replace a running or dead node with another. The old node leaves the cluster and stops when the"
                + " new one has all data.",
        footer = {
            "",
            "Start the new node with 'balsa node --join HOST:PORT', before this command or while it waits.",
            "To reverse a finished replacement, empty the data directory of OLD, start OLD with --join, and run",
            "'balsa cluster replace NEW OLD'.",
            "",
            "Examples:",
            "  balsa cluster replace db3 db4 --wait 600 --addr db1:6379",
            "  balsa cluster replace 3 4 --dry-run                 the nodes' numbers in 'balsa status'"
        })
final class ReplaceCommand extends Subcommand implements Callable<Integer> {
    private static final int LOOK_MILLIS = 500;

    @Parameters(index = "0", paramLabel = "OLD",
            description = "Node to replace: its number in 'balsa status', its host, host:port or id.")
    @SuppressWarnings("NullAway.Init")
    private String old;

    @Parameters(index = "1", paramLabel = "NEW",
            description = "Replacement node: its number in 'balsa status', its host, host:port or id.")
    @SuppressWarnings("NullAway.Init")
    private String successor;

    @Option(names = "--wait", paramLabel = "SECONDS",
            description = "Wait up to this many seconds until the new node has joined and the old one has left.")
    private int timeout;

    @Option(names = "--dry-run", description = "Show what would happen, without changing anything.")
    private boolean dryRun;

    @Mixin
    private final AnyNode cluster = new AnyNode();

    @Override
    public Integer call() throws IOException, InterruptedException {
        ConnectOptions access = cluster.access();
        long until = System.nanoTime() + TimeUnit.SECONDS.toNanos(timeout);
        ClusterReport report = cluster.again(access);
        ClusterMap.Node leaving = report.node(old);
        Optional<ClusterMap.Node> coming = coming(report);
        if (coming.isEmpty() && !dryRun && timeout > 0) {
            say(successor + " has not joined yet: start it with 'balsa node --join " + join(report, leaving) + "'");
        }
        while (coming.isEmpty() && !dryRun && System.nanoTime() - until < 0) {
            Thread.sleep(LOOK_MILLIS);
            report = cluster.again(access);
            coming = coming(report);
        }
        ClusterMap.Node next = coming.orElseThrow(() -> new UserError(successor + " is not in the cluster, or is not"
                + " responding. Start it with 'balsa node --join " + join(cluster.again(access), leaving)
                + "', and repeat this command; nothing has changed"));
        String names = report.map().name(leaving.id()) + " (" + leaving.clusterAddress() + ") ";
        String place = report.map().name(next.id()) + " (" + next.clusterAddress() + ")";
        if (next.equals(leaving)) {
            throw new UserError(old + " and " + successor + " are the same node");
        }
        // Wait for elections: a node that has just died may have been a leader.
        boolean _ = Polling.until(until,
                () -> cluster.again(access).leads().stream().allMatch(lead -> lead.leader() != null));
        requireCopies(cluster.again(access), leaving);
        if (dryRun) {
            say(names + "would leave when " + place + " has all data; " + (report.map().nodes().size() - 1)
                    + " nodes would remain");
            say(Copying.estimate(
                    Copying.ofReplicas(report, Placement.replaced(report.map(), leaving.id(), next.id()).groups())));
            return 0;
        }
        var _ = new MetadataClient(() -> cluster.again(access), access)
                .apply(new MapChange.ReplaceNode(leaving.id(), next.id()));
        say(names + "leaves when " + place + " has all data. To add it again, start it with an empty directory and"
                + " 'join'");
        if (timeout > 0) {
            RemoveNodeCommand.awaitGone(() -> cluster.again(access), leaving, until, timeout, this::say);
            say("the old node has left");
        }
        return 0;
    }

    /** A removed node cannot restart, so all its data must also exist on other nodes. */
    private static void requireCopies(ClusterReport report, ClusterMap.Node leaving) {
        for (ClusterReport.Lead lead : report.leads()) {
            String name = report.map().name(leaving.id());
            if (lead.group().members().equals(List.of(leaving.id()))) {
                throw new UserError(name + " holds the only copy of group " + lead.group().id()
                        + ". First run: balsa cluster replicas 3 --wait 600");
            }
            if (lead.leader() == null && lead.group().members().contains(leaving.id())) {
                throw new UserError(name + " may hold the last up-to-date copy of group " + lead.group().id()
                        + ", which has no leader: start this node, or a quorum of the other members");
            }
        }
    }

    /** Returns the new node if it has joined and responds. */
    private Optional<ClusterMap.Node> coming(ClusterReport report) {
        try {
            ClusterMap.Node node = report.node(successor);
            return report.answers().stream()
                    .filter(answer -> answer.report() != null && answer.node().equals(node))
                    .map(ClusterReport.Answer::node).findFirst();
        } catch (UserError unknown) {
            return Optional.empty();
        }
    }

    /** Returns the address of a node that remains in the cluster. */
    private static String join(ClusterReport report, ClusterMap.Node leaving) {
        return report.map().nodes().stream().filter(node -> !node.equals(leaving)).findFirst().orElse(leaving)
                .clusterAddress();
    }
}
