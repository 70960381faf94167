package dev.balsa.node.cli.cluster;

import dev.balsa.node.cli.parts.Subcommand;
import dev.balsa.node.cli.remote.AnyNode;
import dev.balsa.node.cli.remote.ChangeProgress;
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

/**
 * {@code balsa cluster groups}: changes the number of groups. More groups use more machines; fewer have less overhead.
 */
@Command(
        name = "groups",
        sortOptions = false,
        description = "Change the number of groups online. New groups are bootstrapped and receive their share of the"
                + " slots; surplus groups hand off their slots and are removed.",
        footer = {
            "",
            "Resharding continues in the background, also across leader changes. 'balsa cluster cancel' stops it.",
            "To undo it, run this command with the previous number. Cross-group commands are slower than others.",
            "",
            "Examples:",
            "  balsa cluster groups 3 --dry-run",
            "  balsa cluster groups 3 --wait 600 --addr db1:6379"
        })
final class GroupsCommand extends Subcommand implements Callable<Integer> {
    @Parameters(paramLabel = "N", description = "Desired number of groups, from 1 to 1024.")
    private int count;

    @Option(
            names = "--wait",
            paramLabel = "SECONDS",
            description = "Wait up to this many seconds until resharding has finished.")
    private int timeout;

    @Option(names = "--dry-run", description = "Show the resharding plan, without changing anything.")
    private boolean dryRun;

    @Option(names = "--force", description = "Add groups even if scripts access keys that they do not declare.")
    private boolean force;

    @Mixin
    private final AnyNode cluster = new AnyNode();

    @Override
    public Integer call() throws IOException, InterruptedException {
        ConnectOptions access = cluster.access();
        GroupCount groups = new GroupCount(() -> cluster.again(access), access);
        String warning = force ? "" : groups.scriptWarning(count);
        if (dryRun) {
            List<String> plan = groups.plan(count);
            (plan.isEmpty() ? List.of("nothing to do") : plan).forEach(this::say);
            warning.lines().forEach(this::say);
            return 0;
        }
        if (!warning.isEmpty()) {
            throw new UserError(warning + " To add groups nevertheless, use --force.");
        }
        long until = System.nanoTime() + TimeUnit.SECONDS.toNanos(timeout);
        if (!groups.setDesired(count)) {
            say("nothing to do: the cluster already has that many groups, and the slots are spread evenly");
            return 0;
        }
        say("resharding has started; 'balsa cluster cancel' stops it");
        if (timeout > 0) {
            if (!groups.await(count, until, new ChangeProgress(this::say))) {
                throw new UserError("timeout after " + timeout + " s; resharding continues in the background");
            }
            say("done; the cluster map is updated");
        }
        return 0;
    }
}
