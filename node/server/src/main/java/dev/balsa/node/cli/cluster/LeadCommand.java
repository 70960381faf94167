package dev.balsa.node.cli.cluster;

import dev.balsa.node.cli.parts.Subcommand;
import dev.balsa.node.cli.remote.AnyNode;
import dev.balsa.node.cli.remote.LeaderPreference;
import dev.balsa.node.client.ClusterReport;
import dev.balsa.node.client.ConnectOptions;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proxy.config.UserError;
import java.io.IOException;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code balsa cluster lead}: sets the preferred leader of a group. */
@Command(
        name = "lead",
        sortOptions = false,
        description = "Set the preferred leader of a group. The node leads the group whenever it is up and has caught"
                + " up.",
        footer = {
            "",
            "The setting persists until '--undo'. The cluster then chooses the leader again.",
            "",
            "Examples:",
            "  balsa cluster lead 0 db2 --wait 60",
            "  balsa cluster lead 0 --undo --addr db1:6379"
        })
final class LeadCommand extends Subcommand implements Callable<Integer> {
    @Parameters(index = "0", paramLabel = "GROUP", description = "Id of the group, as shown by 'balsa status'.")
    private int group;

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "NODE",
            description = "Preferred leader: its name in 'balsa status', its host:port or its id.")
    private @Nullable String name;

    @Option(names = "--undo", description = "Clear the preference, so that the cluster chooses the group's leader.")
    private boolean undo;

    @Option(
            names = "--wait",
            paramLabel = "SECONDS",
            description = "Wait up to this many seconds until the node leads the group.")
    private int timeout;

    @Option(names = "--dry-run", description = "Show what would happen, without changing anything.")
    private boolean dryRun;

    @Mixin
    private final AnyNode cluster = new AnyNode();

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (undo == (name != null)) {
            throw new UserError("specify either a node or --undo: balsa cluster lead GROUP NODE");
        }
        ConnectOptions access = cluster.access();
        LeaderPreference leading = new LeaderPreference(() -> cluster.again(access), access);
        if (name == null) {
            say(
                    !leading.leadByChoice(group, dryRun)
                            ? "nothing to do: no preferred leader is set for group " + group
                            : "the cluster " + (dryRun ? "would choose" : "chooses") + " the leader of group " + group);
            return 0;
        }
        ClusterReport report = cluster.again(access);
        ClusterMap.Node node = report.node(name);
        String who = report.map().name(node.id());
        long until = System.nanoTime() + TimeUnit.SECONDS.toNanos(timeout);
        boolean news = leading.lead(group, node, dryRun);
        boolean leads = leading.ledBy(node).contains(group);
        if (dryRun) {
            say(
                    !news && leads
                            ? "nothing to do: " + who + " leads group " + group
                            : who + " would lead group " + group
                                    + (leads ? " whenever it is up; it is the current leader" : ""));
            return 0;
        }
        say(who + " is " + (news ? "" : "already ") + "the preferred leader of group " + group
                + "; 'balsa cluster lead " + group + " --undo' reverts this");
        if (timeout > 0) {
            if (!leading.awaitLeader(node, group, until)) {
                throw new UserError("timeout after " + timeout + " s: " + who + " is down or not up to date. The"
                        + " leadership transfer is retried in the background");
            }
            say(who + " leads group " + group);
        }
        return 0;
    }
}
