package dev.balsa.node.cli.cluster;

import dev.balsa.node.cli.parts.Subcommand;
import dev.balsa.node.cli.remote.AnyNode;
import dev.balsa.node.cli.remote.GroupCount;
import dev.balsa.node.client.ConnectOptions;
import dev.balsa.proxy.config.UserError;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code balsa cluster groups}: more groups use more of the machines, fewer cost less. */
@Command(
        name = "groups",
        sortOptions = false,
        description = "Changes how many groups share the slots, while clients work. New ones are founded"
                + " and get their share of the slots; those that are too many give theirs away and end.",
        footer = {
            "",
            "It goes on by itself, whoever leads. 'balsa cluster cancel' ends it, and the same command with the former",
            "number brings everything back. Commands with keys of several groups are slower than others.",
            "",
            "Examples:",
            "  balsa cluster groups 3 --dry-run",
            "  balsa cluster groups 3 --wait 600 --addr db1:6379"
        })
final class GroupsCommand extends Subcommand implements Callable<Integer> {
    @Parameters(paramLabel = "N", description = "How many there are to be.")
    private int count;

    @Option(names = "--wait", paramLabel = "SECONDS", description = "Waits at most so long until there are.")
    private int timeout;

    @Option(names = "--dry-run", description = "Only says what would be done.")
    private boolean dryRun;

    @Mixin
    @SuppressWarnings("NullAway.Init")
    private AnyNode cluster;

    @Override
    public Integer call() throws IOException, InterruptedException {
        ConnectOptions access = cluster.access();
        GroupCount groups = new GroupCount(() -> cluster.again(access, List.of()), access);
        if (dryRun) {
            List<String> plan = groups.plan(count);
            (plan.isEmpty() ? List.of("nothing to do") : plan).forEach(this::say);
            return 0;
        }
        long until = System.nanoTime() + TimeUnit.SECONDS.toNanos(timeout);
        if (!groups.setDesired(count)) {
            say("nothing to do: there are so many, with as many slots each");
            return 0;
        }
        say("the cluster is on its way; 'balsa cluster cancel' ends that");
        if (timeout > 0) {
            if (!groups.await(count, until, this::say)) {
                throw new UserError("after " + timeout + " s it is still under way; it goes on by itself");
            }
            say("done; clients are told");
        }
        return 0;
    }
}
