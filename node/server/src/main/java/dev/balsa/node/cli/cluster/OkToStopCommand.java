package dev.balsa.node.cli.cluster;

import dev.balsa.node.cli.parts.Subcommand;
import dev.balsa.node.cli.remote.AnyNode;
import dev.balsa.node.cli.remote.StopCheck;
import dev.balsa.node.client.ConnectOptions;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code balsa cluster ok-to-stop}: whether a node can be stopped now without an outage. */
@Command(
        name = "ok-to-stop",
        aliases = "may-stop",
        sortOptions = false,
        description = "Says whether a node may be stopped now: every group must keep a majority that is up to date. "
                + "Who hears yes has a minute for it, in which no other node may, unless this one is back before.",
        footer = {
            "",
            "Exit status: 0 and 'yes', or 1 and 'no: ' with the reason.",
            "",
            "Examples:",
            "  balsa cluster ok-to-stop 2                            as 'balsa status' numbers the nodes",
            "  balsa cluster ok-to-stop balsa-1.balsa --addr balsa:6379",
            "  balsa cluster ok-to-stop db2 --wait 300 && systemctl restart balsa"
        })
final class OkToStopCommand extends Subcommand implements Callable<Integer> {
    @Parameters(paramLabel = "NODE", description = "Its number in 'balsa status', its host, host:port, or id.")
    @SuppressWarnings("NullAway.Init")
    private String node;

    @Mixin
    @SuppressWarnings("NullAway.Init")
    private AnyNode cluster;

    @Option(names = "--wait", paramLabel = "SECONDS", description = "Asks again for so long while the answer is no.")
    private int timeout;

    @Override
    public Integer call() throws IOException, InterruptedException {
        ConnectOptions who = cluster.access();
        StopCheck question = new StopCheck(() -> cluster.report(who), who,
                spec.commandLine().getErr()::println);
        String objection = question.ask(node, timeout);
        PrintWriter out = spec.commandLine().getOut();
        out.println(objection == null ? "yes" : "no: " + objection);
        out.flush();
        spec.commandLine().getErr().flush();
        return objection == null ? 0 : 1;
    }
}
