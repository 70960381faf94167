package dev.balsa.node.cli.cluster;

import dev.balsa.node.cli.parts.Subcommand;
import dev.balsa.node.cli.remote.AnyNode;
import dev.balsa.node.cli.remote.Balance;
import dev.balsa.node.client.ConnectOptions;
import dev.balsa.node.state.metadata.PlacementPolicy;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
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
final class BalanceCommand extends Subcommand implements Callable<Integer> {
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

    @Option(names = "--dry-run", description = "Show the next balancing step without changing anything.")
    private boolean dryRun;

    @Mixin
    private final AnyNode cluster = new AnyNode();

    @Override
    public Integer call() throws IOException, InterruptedException {
        ConnectOptions access = cluster.access();
        if (!dryRun) {
            boolean news = new Balance(() -> cluster.again(access), access)
                    .set(
                            switch (mode) {
                                case on -> PlacementPolicy.Balance.ON;
                                case off -> PlacementPolicy.Balance.OFF;
                                case now -> PlacementPolicy.Balance.NOW;
                            });
            say(
                    !news
                            ? "nothing to do: this mode is already set"
                            : switch (mode) {
                                case on -> "automatic balancing is on; 'balsa cluster balance off' disables it";
                                case off -> "automatic balancing is off; 'balsa cluster balance on' enables it";
                                case now -> "rebalancing leaders";
                            });
        }
        say("balance: " + Balance.next(cluster.again(access)));
        return 0;
    }
}
