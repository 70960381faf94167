package dev.balsa.node.cli.cluster;

import dev.balsa.node.change.Change;
import dev.balsa.proto.error.UserError;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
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
            "Group 0 stays on all nodes. Manual backups, change feeds, SAVE and Redis replicas need a node that has every",
            "group: see --full-replica. 'balsa cluster replicas all' puts every group on every node again.",
            "",
            "Examples:",
            "  balsa cluster replicas 3 --dry-run",
            "  balsa cluster replicas 3 --full-replica db5 --wait 600 --addr db1:6379"
        })
final class ReplicasCommand extends LongChangeCommand {
    @Parameters(paramLabel = "N", description = "Number of replicas per group: 1, 3, 5 …, or 'all'.")
    @SuppressWarnings("NullAway.Init")
    private String count;

    @Option(
            names = {"--full-replica", "--whole"},
            paramLabel = "NODE",
            description = "Node that keeps a replica of every group, regardless of the number of replicas.")
    private @Nullable String whole;

    @Override
    public Integer call() throws InterruptedException {
        if (!count.equals("all") && !count.matches("[1-9][0-9]{0,2}")) {
            throw new UserError("'" + count + "' is not a valid number of replicas: use 1, 3, 5 …, or 'all'");
        }
        Change change =
                new Change.SetReplicas(count.equals("all") ? 0 : Integer.parseInt(count), Optional.ofNullable(whole));
        if (submit(change).changes() && follow(change, "; the replicas continue to move in the background")) {
            println("done");
        }
        return 0;
    }
}
