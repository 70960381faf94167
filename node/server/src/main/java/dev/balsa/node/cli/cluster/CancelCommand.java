package dev.balsa.node.cli.cluster;

import dev.balsa.node.cli.parts.Subcommand;
import dev.balsa.node.cli.remote.AnyNode;
import dev.balsa.node.cli.remote.GroupCount;
import dev.balsa.node.cli.remote.SlotRequests;
import dev.balsa.node.client.ConnectOptions;
import dev.balsa.proxy.config.UserError;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code balsa cluster cancel}: stops slot migrations and resharding. */
@Command(
        name = "cancel",
        sortOptions = false,
        description = "Cancel all slot migrations and any change of the number of groups. Slots that have already"
                + " moved stay in their new group.")
final class CancelCommand extends Subcommand implements Callable<Integer> {
    @Option(
            names = "--wait",
            paramLabel = "SECONDS",
            description = "Wait up to this many seconds until the batches in progress have finished.")
    private int timeout;

    @Option(names = "--dry-run", description = "Show what would be canceled, without changing anything.")
    private boolean dryRun;

    @Mixin
    private final AnyNode cluster = new AnyNode();

    @Override
    public Integer call() throws IOException, InterruptedException {
        ConnectOptions access = cluster.access();
        GroupCount groups = new GroupCount(() -> cluster.report(access), access);
        SlotRequests orders = new SlotRequests(() -> cluster.again(access), access);
        if (dryRun) {
            List<String> plan = Stream.concat(groups.underWay().stream(), orders.underWay().stream())
                    .toList();
            (plan.isEmpty() ? List.of("nothing to do: no slots are moving") : plan).forEach(this::say);
            return 0;
        }
        groups.cancel();
        orders.cancel();
        say("no more slots will move; repeat the original command to resume");
        if (timeout > 0 && !orders.awaitIdle(System.nanoTime() + TimeUnit.SECONDS.toNanos(timeout))) {
            throw new UserError("timeout after " + timeout + " s; the last batch is still in progress");
        }
        return 0;
    }
}
