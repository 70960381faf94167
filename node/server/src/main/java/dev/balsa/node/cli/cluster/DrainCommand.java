package dev.balsa.node.cli.cluster;

import dev.balsa.node.cli.parts.Subcommand;
import dev.balsa.node.cli.remote.AnyNode;
import dev.balsa.node.cli.remote.LeaderPreference;
import dev.balsa.node.cli.remote.MembershipChanges;
import dev.balsa.node.client.ClusterReport;
import dev.balsa.node.client.ConnectOptions;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proxy.config.UserError;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code balsa cluster drain}: moves all leadership away from a node. */
@Command(
        name = "drain",
        sortOptions = false,
        description = "Transfer all leadership away from a node, and keep it from leading. The node keeps its data and"
                + " remains a member of its groups.",
        footer = {
            "",
            "The setting persists across restarts until '--undo'. To remove a node, use 'balsa cluster remove'.",
            "",
            "Examples:",
            "  balsa cluster drain db2 --wait 60",
            "  balsa cluster drain db2 --undo --addr db1:6379"
        })
final class DrainCommand extends Subcommand implements Callable<Integer> {
    @Parameters(
            paramLabel = "NODE",
            description = "Node to drain: its name in 'balsa status', its host:port or its id.")
    @SuppressWarnings("NullAway.Init")
    private String name;

    @Option(names = "--undo", description = "Allow the node to lead groups again.")
    private boolean undo;

    @Option(
            names = "--wait",
            paramLabel = "SECONDS",
            description = "Wait up to this many seconds until the node leads no group.")
    private int timeout;

    @Option(names = "--dry-run", description = "Show what would happen, without changing anything.")
    private boolean dryRun;

    @Mixin
    private final AnyNode cluster = new AnyNode();

    @Override
    public Integer call() throws IOException, InterruptedException {
        ConnectOptions access = cluster.access();
        LeaderPreference leading = new LeaderPreference(() -> cluster.again(access), access);
        ClusterReport report = cluster.again(access);
        ClusterMap.Node node = report.node(name);
        String who = report.map().name(node.id());
        long until = System.nanoTime() + TimeUnit.SECONDS.toNanos(timeout);
        boolean news = leading.drain(node, !undo, dryRun);
        if (undo) {
            say(
                    !news
                            ? "nothing to do: " + who + " is not drained"
                            : who + (dryRun ? " would" : " may") + " lead again; 'balsa cluster drain " + who
                                    + "' drains it");
            return 0;
        }
        List<Integer> led = leading.ledBy(node);
        if (dryRun) {
            say(
                    !news
                            ? "nothing to do: " + who + " is already drained"
                            : who + " would be drained; it currently leads "
                                    + (led.isEmpty() ? "no group" : MembershipChanges.groups(led)));
            return 0;
        }
        say(who + (news ? " is being drained" : " is already drained") + "; 'balsa cluster drain " + who
                + " --undo' reverts this");
        if (timeout > 0) {
            if (!leading.awaitDrained(node, until)) {
                List<Integer> still = leading.ledBy(node);
                throw new UserError("timeout after " + timeout + " s: "
                        + (still.isEmpty()
                                ? "a group has no leader"
                                : who + " still leads " + MembershipChanges.groups(still)
                                        + " because no other member is up to date")
                        + ". Draining continues in the background");
            }
            say(who + " leads no group");
        }
        return 0;
    }
}
