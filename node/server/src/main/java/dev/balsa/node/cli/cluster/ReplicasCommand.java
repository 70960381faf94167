package dev.balsa.node.cli.cluster;

import dev.balsa.node.cli.parts.Subcommand;
import dev.balsa.node.cli.remote.AnyNode;
import dev.balsa.node.cli.remote.ChangeProgress;
import dev.balsa.node.cli.remote.ReplicaCount;
import dev.balsa.node.client.ConnectOptions;
import dev.balsa.node.state.metadata.PlacementPolicy;
import dev.balsa.proxy.config.UserError;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * {@code balsa cluster replicas}: sets the replication factor. Fewer replicas than nodes reduce the load on each node.
 */
@Command(
        name = "replicas",
        sortOptions = false,
        description = "Set the number of replicas of each group online. Replicas are spread evenly over the nodes, and"
                + " across zones.",
        footer = {
            "",
            "Group 0 stays on all nodes. Backups, change feeds, SAVE and Redis replicas need a node that has every",
            "group: see --full-replica. 'balsa cluster replicas all' puts every group on every node again.",
            "",
            "Examples:",
            "  balsa cluster replicas 3 --dry-run",
            "  balsa cluster replicas 3 --full-replica db5 --wait 600 --addr db1:6379"
        })
final class ReplicasCommand extends Subcommand implements Callable<Integer> {
    @Parameters(paramLabel = "N", description = "Number of replicas per group: 1, 3, 5 …, or 'all'.")
    @SuppressWarnings("NullAway.Init")
    private String count;

    @Option(
            names = {"--full-replica", "--whole"},
            paramLabel = "NODE",
            description = "Node that keeps a replica of every group, regardless of the number of replicas.")
    private @Nullable String whole;

    @Option(
            names = "--wait",
            paramLabel = "SECONDS",
            description = "Wait up to this many seconds until all replicas are in place.")
    private int timeout;

    @Option(names = "--dry-run", description = "Show which replicas would move, without changing anything.")
    private boolean dryRun;

    @Mixin
    private final AnyNode cluster = new AnyNode();

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (!count.equals("all") && !count.matches("[1-9][0-9]{0,2}")) {
            throw new UserError("'" + count + "' is not a valid number of replicas: use 1, 3, 5 …, or 'all'");
        }
        ConnectOptions access = cluster.access();
        ReplicaCount replicas = new ReplicaCount(questions -> cluster.again(access, questions), access);
        PlacementPolicy.Spread desired = count.equals("all")
                ? PlacementPolicy.Spread.ALL
                : new PlacementPolicy.Spread(
                        Integer.parseInt(count),
                        whole == null ? "" : cluster.again(access).node(whole).id());
        if (dryRun) {
            List<String> plan = replicas.plan(desired);
            (plan.isEmpty() ? List.of("nothing to do") : plan).forEach(this::say);
            return 0;
        }
        long until = System.nanoTime() + TimeUnit.SECONDS.toNanos(timeout);
        if (!replicas.setDesired(desired)) {
            say("nothing to do: the replicas are already in place");
            return 0;
        }
        say("replicas are moving" + (desired.isAll() ? "" : "; 'balsa cluster replicas all' reverts this"));
        if (timeout > 0) {
            if (!replicas.await(desired, until, new ChangeProgress(this::say))) {
                throw new UserError("timeout after " + timeout + " s; the replicas continue to move in the background");
            }
            say("done");
        }
        return 0;
    }
}
