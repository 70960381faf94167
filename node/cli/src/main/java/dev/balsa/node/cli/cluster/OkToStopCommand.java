package dev.balsa.node.cli.cluster;

import dev.balsa.node.change.Change;
import dev.balsa.node.change.Refusal;
import dev.balsa.node.cli.parts.Subcommand;
import dev.balsa.node.cli.remote.AnyNode;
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
    public Integer call() throws InterruptedException {
        try {
            Deadline.after(timeout)
                    .retry(() -> cluster.admin().submit(new Change.AllowStop(node), false), _ -> {})
                    .warnings()
                    .forEach(this::printError);
            println("yes");
            return 0;
        } catch (Refusal refusal) {
            if (refusal.code() != Refusal.Code.QUORUM && refusal.code() != Refusal.Code.CONFLICT) {
                throw refusal;
            }
            println("no: " + refusal.getMessage());
            return 1;
        }
    }
}
