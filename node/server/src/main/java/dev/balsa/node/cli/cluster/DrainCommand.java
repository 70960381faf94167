package dev.balsa.node.cli.cluster;

import dev.balsa.node.cli.parts.Subcommand;
import dev.balsa.node.cli.remote.AnyNode;
import dev.balsa.node.cli.remote.LeaderPreference;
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

/** {@code balsa cluster drain}: a node that is to have little to do. */
@Command(
        name = "drain",
        sortOptions = false,
        description = "Has a node lead nothing from now on. It keeps its data, and takes part in every group.",
        footer = {
            "",
            "It holds until '--undo', also when nodes are restarted. To take a node out: balsa cluster remove.",
            "",
            "Examples:",
            "  balsa cluster drain 2 --wait 60                     as 'balsa status' numbers the nodes",
            "  balsa cluster drain db2 --undo --addr db1:6379"
        })
final class DrainCommand extends Subcommand implements Callable<Integer> {
    @Parameters(paramLabel = "NODE", description = "Its number in 'balsa status', its host, host:port, or id.")
    @SuppressWarnings("NullAway.Init")
    private String name;

    @Option(names = "--undo", description = "It may lead again.")
    private boolean undo;

    @Option(names = "--wait", paramLabel = "SECONDS", description = "Waits at most so long until it leads nothing.")
    private int timeout;

    @Option(names = "--dry-run", description = "Only says what would happen.")
    private boolean dryRun;

    @Mixin
    @SuppressWarnings("NullAway.Init")
    private AnyNode cluster;

    @Override
    public Integer call() throws IOException, InterruptedException {
        ConnectOptions access = cluster.access();
        LeaderPreference leading = new LeaderPreference(() -> cluster.again(access, List.of()), access);
        ClusterReport report = cluster.again(access, List.of());
        ClusterMap.Node node = report.node(name);
        String who = report.map().name(node.id());
        long until = System.nanoTime() + TimeUnit.SECONDS.toNanos(timeout);
        boolean news = leading.drain(node, !undo, dryRun);
        if (undo) {
            say(!news ? "nothing to do: " + who + " is not drained"
                    : who + (dryRun ? " would" : " may") + " lead again; 'balsa cluster drain " + name
                            + "' takes that back");
            return 0;
        }
        List<Integer> led = leading.ledBy(node);
        if (dryRun) {
            say(!news ? "nothing to do: " + who + " is drained"
                    : who + " would lead nothing any more; now it leads " + (led.isEmpty() ? "nothing" : groups(led)));
            return 0;
        }
        say(who + (news ? " is to lead nothing from now on" : " is drained already") + "; 'balsa cluster drain " + name
                + " --undo' ends that");
        if (timeout > 0) {
            if (!leading.await(node, List::isEmpty, until)) {
                throw new UserError("after " + timeout + " s it still leads " + groups(leading.ledBy(node))
                        + ": nobody else is up to date. It goes on by itself");
            }
            say("it leads nothing");
        }
        return 0;
    }

    private static String groups(List<Integer> ids) {
        return "group " + String.join(", ", ids.stream().map(String::valueOf).toList());
    }
}
