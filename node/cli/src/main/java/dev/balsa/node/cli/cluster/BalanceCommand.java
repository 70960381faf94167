package dev.balsa.node.cli.cluster;

import dev.balsa.node.change.Balancing;
import dev.balsa.node.change.Change;
import dev.balsa.node.state.metadata.PlacementPolicy;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code balsa cluster balance}: controls the automatic balancing of leaders and replicas. */
@Command(
        name = "balance",
        sortOptions = false,
        description = "Enable (the default) or disable the automatic balancing of leaders and replicas, or rebalance"
                + " leaders immediately.",
        footer = {
            "",
            "While balancing is off, dead nodes are not replaced either. 'drain' and 'lead' still take effect.",
            "'balsa status' shows the next balancing step, or the reason why there is none.",
            "",
            "Examples:",
            "  balsa cluster balance off --addr db1:6379",
            "  balsa cluster balance now"
        })
final class BalanceCommand extends ChangeCommand {
    /** In lower case, as typed on the command line. */
    private enum Mode {
        on,
        off,
        now
    }

    @Parameters(
            paramLabel = "on|off|now",
            description = "on enables balancing, off disables it, and now rebalances leaders without the usual delay.")
    @SuppressWarnings("NullAway.Init")
    private Mode mode;

    @Override
    public Integer call() throws InterruptedException {
        if (!dryRun) {
            submit(new Change.SetBalance(
                    PlacementPolicy.Balance.valueOf(mode.name().toUpperCase(Locale.ROOT))));
        }
        println("balance: " + Balancing.next(cluster.report()));
        return 0;
    }
}
