package dev.balsa.node.cli.cluster;

import dev.balsa.node.cli.parts.Subcommand;
import dev.balsa.node.cli.remote.AnyNode;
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

/** {@code balsa cluster replicas}: with more nodes than replicas each has less to do. */
@Command(
        name = "replicas",
        sortOptions = false,
        description = "Says how many nodes have a replica of each group, while clients work. They are chosen evenly,"
                + " and in different zones.",
        footer = {
            "",
            "Group 0 stays on all nodes. What needs all keys on one node (backups, feeds, SAVE, a redis-server that",
            "follows) needs one with every group: --full-replica. 'balsa cluster replicas all' ends it.",
            "",
            "Examples:",
            "  balsa cluster replicas 3 --dry-run",
            "  balsa cluster replicas 3 --full-replica db5 --wait 600 --addr db1:6379"
        })
final class ReplicasCommand extends Subcommand implements Callable<Integer> {
    @Parameters(paramLabel = "N", description = "1, 3, 5 …, or 'all'.")
    @SuppressWarnings("NullAway.Init")
    private String count;

    @Option(names = {"--full-replica", "--whole"}, paramLabel = "NODE", description = "Has every group whatever the number.")
    private @Nullable String whole;

    @Option(names = "--wait", paramLabel = "SECONDS", description = "Waits at most so long until it is so.")
    private int timeout;

    @Option(names = "--dry-run", description = "Only says what would move.")
    private boolean dryRun;

    @Mixin
    @SuppressWarnings("NullAway.Init")
    private AnyNode cluster;

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (!count.equals("all") && !count.matches("[1-9][0-9]{0,2}")) {
            throw new UserError("'" + count + "' is no number of replicas: say 1, 3, 5 …, or 'all'");
        }
        ConnectOptions access = cluster.access();
        ReplicaCount replicas = new ReplicaCount(questions -> cluster.again(access, questions), access);
        PlacementPolicy.Spread desired = count.equals("all") ? PlacementPolicy.Spread.ALL
                : new PlacementPolicy.Spread(Integer.parseInt(count),
                whole == null ? "" : cluster.again(access, List.of()).node(whole).id());
        if (dryRun) {
            List<String> plan = replicas.plan(desired);
            (plan.isEmpty() ? List.of("nothing to do") : plan).forEach(this::say);
            return 0;
        }
        long until = System.nanoTime() + TimeUnit.SECONDS.toNanos(timeout);
        if (!replicas.setDesired(desired)) {
            say("nothing to do: so it is");
            return 0;
        }
        say("replicas are on their way" + (desired.isAll() ? "" : "; 'balsa cluster replicas all' brings them back"));
        if (timeout > 0) {
            if (!replicas.await(desired, until, this::say)) {
                throw new UserError("after " + timeout + " s they are still under way; it goes on by itself");
            }
            say("done");
        }
        return 0;
    }
}
