package dev.balsa.node.cli.cluster;

import dev.balsa.node.cli.parts.Subcommand;
import dev.balsa.node.cli.remote.AnyNode;
import dev.balsa.node.cli.remote.Balance;
import dev.balsa.node.client.ConnectOptions;
import dev.balsa.node.state.metadata.PlacementPolicy;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code balsa cluster balance}: whether leaders and replicas spread by themselves. */
@Command(
        name = "balance",
        sortOptions = false,
        description = "Has leaders and replicas spread over the nodes by themselves (on, as at first), or stay where"
                + " they are (off). 'now' has leaders go where they belong at once.",
        footer = {
            "",
            "While it is off no dead node is replaced either. What 'drain' and 'lead' wish is done in any case.",
            "'balsa status' says what comes next, or why nothing does.",
            "",
            "Examples:",
            "  balsa cluster balance off --addr db1:6379",
            "  balsa cluster balance now"
        })
final class BalanceCommand extends Subcommand implements Callable<Integer> {
    /** As people write them. */
    private enum Mode { on, off, now }

    @Parameters(paramLabel = "on|off|now", description = "What it is to do.")
    @SuppressWarnings("NullAway.Init")
    private Mode mode;

    @Option(names = "--dry-run", description = "Only says what comes next.")
    private boolean dryRun;

    @Mixin
    @SuppressWarnings("NullAway.Init")
    private AnyNode cluster;

    @Override
    public Integer call() throws IOException, InterruptedException {
        ConnectOptions access = cluster.access();
        if (!dryRun) {
            boolean news = new Balance(() -> cluster.again(access, List.of()), access).set(switch (mode) {
                case on -> PlacementPolicy.Balance.ON;
                case off -> PlacementPolicy.Balance.OFF;
                case now -> PlacementPolicy.Balance.NOW;
            });
            say(!news ? "nothing to do: so it is" : switch (mode) {
                case on -> "leaders and replicas spread by themselves; 'balsa cluster balance off' ends that";
                case off -> "leaders and replicas stay where they are; 'balsa cluster balance on' ends that";
                case now -> "leaders go where they belong";
            });
        }
        say("balance: " + Balance.next(cluster.again(access, List.of())));
        return 0;
    }
}
