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
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code balsa cluster lead}: one node in particular is to lead a group. */
@Command(
        name = "lead",
        sortOptions = false,
        description = "Has a node lead a group whenever it is there and up to date.",
        footer = {
            "",
            "It holds until '--undo': then the cluster chooses again.",
            "",
            "Examples:",
            "  balsa cluster lead 0 db2 --wait 60",
            "  balsa cluster lead 0 --undo --addr db1:6379"
        })
final class LeadCommand extends Subcommand implements Callable<Integer> {
    @Parameters(index = "0", paramLabel = "GROUP", description = "Its number in 'balsa status'.")
    private int group;

    @Parameters(index = "1", arity = "0..1", paramLabel = "NODE",
            description = "Its number in 'balsa status', its host, host:port, or id.")
    private @Nullable String name;

    @Option(names = "--undo", description = "The cluster chooses who leads it.")
    private boolean undo;

    @Option(names = "--wait", paramLabel = "SECONDS", description = "Waits at most so long until the node leads it.")
    private int timeout;

    @Option(names = "--dry-run", description = "Only says what would happen.")
    private boolean dryRun;

    @Mixin
    @SuppressWarnings("NullAway.Init")
    private AnyNode cluster;

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (undo == (name != null)) {
            throw new UserError("say either who is to lead it, or --undo: balsa cluster lead GROUP NODE");
        }
        ConnectOptions access = cluster.access();
        LeaderPreference leading = new LeaderPreference(() -> cluster.again(access, List.of()), access);
        if (name == null) {
            say(!leading.leadByChoice(group, dryRun) ? "nothing to do: the cluster chooses who leads group " + group
                    : "the cluster " + (dryRun ? "would choose" : "chooses") + " again who leads group " + group);
            return 0;
        }
        ClusterReport report = cluster.again(access, List.of());
        ClusterMap.Node node = report.node(name);
        String who = report.map().name(node.id());
        long until = System.nanoTime() + TimeUnit.SECONDS.toNanos(timeout);
        boolean news = leading.lead(group, node, dryRun);
        boolean leads = leading.ledBy(node).contains(group);
        if (dryRun) {
            say(!news && leads ? "nothing to do: " + who + " leads group " + group
                    : who + " would lead group " + group + (leads ? ", as it does, whenever it is there" : ""));
            return 0;
        }
        say(who + " is " + (news ? "" : "already ") + "to lead group " + group + "; 'balsa cluster lead " + group
                + " --undo' ends that");
        if (timeout > 0) {
            if (!leading.await(node, led -> led.contains(group), until)) {
                throw new UserError("after " + timeout + " s it does not lead yet: it is down or not up to date. The"
                        + " group goes on trying by itself");
            }
            say("it leads group " + group);
        }
        return 0;
    }
}
