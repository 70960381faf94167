package dev.balsa.node.cli;

import dev.balsa.node.cli.parts.Subcommand;
import dev.balsa.node.cli.remote.AnyNode;
import dev.balsa.node.cli.remote.Screen;
import dev.balsa.node.cli.remote.TopTable;
import dev.balsa.node.status.ClusterReport;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code balsa top}: live activity of a cluster. */
@Command(
        name = "top",
        sortOptions = false,
        description = "Show live cluster activity: requests, memory by key prefix, slow requests and recent events.",
        footer = {
            "",
            "The output refreshes until Ctrl-C. The web console shows the same information and more.",
            "",
            "Examples:",
            "  balsa top",
            "  balsa top --addr 10.0.0.1:6379 --every 10",
            "  balsa top --times 1 > now.txt"
        })
final class TopCommand extends Subcommand implements Callable<Integer> {
    @Mixin
    private final AnyNode cluster = new AnyNode();

    @Option(
            names = "--every",
            defaultValue = "2",
            paramLabel = "SECONDS",
            description = "Refresh interval in seconds (default: ${DEFAULT-VALUE}).")
    private int seconds;

    @Option(
            names = "--times",
            defaultValue = "0",
            paramLabel = "NUMBER",
            description = "Number of screens to print before exiting; 0 (the default) runs until Ctrl-C.")
    private int times;

    @Override
    public Integer call() throws InterruptedException {
        Screen screen = new Screen(spec.commandLine().getOut());
        screen.watch(Math.max(1, seconds), Math.max(0, times), () -> TopTable.of(report(), screen.columnsOrDefault()));
        return 0;
    }

    private ClusterReport report() {
        ClusterReport report = cluster.report(TopTable.QUESTIONS);
        return TopTable.hasSlotStats(report) ? cluster.report(TopTable.QUESTIONS_WITH_SLOTS) : report;
    }
}
