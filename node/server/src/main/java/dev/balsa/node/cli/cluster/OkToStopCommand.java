package dev.balsa.node.cli.cluster;

import dev.balsa.node.cli.parts.Subcommand;
import dev.balsa.node.cli.remote.AnyNode;
import dev.balsa.node.cli.remote.StopCheck;
import dev.balsa.node.client.ConnectOptions;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code balsa cluster ok-to-stop}: checks whether a node can be stopped without an outage. */
@Command(
        name = "ok-to-stop",
        aliases = "may-stop",
        sortOptions = false,
        description = "Check whether a node can be stopped now: every group must keep an up-to-date quorum. On success"
                + " the node holds a 60-second restart lease; no other node gets one until it expires or the node is"
                + " back and up to date.",
        footer = {
            "",
            "Prints 'yes' and exits with status 0, or prints 'no: ' and the reason and exits with status 1.",
            "",
            "Examples:",
            "  balsa cluster ok-to-stop db2",
            "  balsa cluster ok-to-stop balsa-1.balsa --addr balsa:6379",
            "  balsa cluster ok-to-stop db2 --wait 300 && systemctl restart balsa"
        })
final class OkToStopCommand extends Subcommand implements Callable<Integer> {
    @Parameters(
            paramLabel = "NODE",
            description = "Node to check: its name in 'balsa status', its host:port or its id.")
    @SuppressWarnings("NullAway.Init")
    private String node;

    @Mixin
    private final AnyNode cluster = new AnyNode();

    @Option(
            names = "--wait",
            paramLabel = "SECONDS",
            description = "Retry for up to this many seconds while the answer is no.")
    private int timeout;

    @Override
    public Integer call() throws IOException, InterruptedException {
        ConnectOptions who = cluster.access();
        StopCheck question =
                new StopCheck(() -> cluster.report(who), who, spec.commandLine().getErr()::println);
        String objection = question.ask(node, timeout);
        say(objection == null ? "yes" : "no: " + objection);
        spec.commandLine().getErr().flush();
        return objection == null ? 0 : 1;
    }
}
