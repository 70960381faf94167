package dev.balsa.node.cli.cluster;

import dev.balsa.node.change.Change;
import dev.balsa.node.status.ClusterReport;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code balsa cluster drain}: moves all leadership away from a node. */
@Command(
        name = "drain",
        sortOptions = false,
        description = "Transfer all leadership away from a node, and keep it from leading. The node keeps its data and"
                + " remains a member of its groups.",
        footer = {
            "",
            "The setting persists across restarts until '--undo'. To remove a node, use 'balsa cluster remove'.",
            "",
            "Examples:",
            "  balsa cluster drain db2 --wait 60",
            "  balsa cluster drain db2 --undo --addr db1:6379"
        })
final class DrainCommand extends LongChangeCommand {
    @Parameters(
            paramLabel = "NODE",
            description = "Node to drain: its name in 'balsa status', its host:port or its id.")
    @SuppressWarnings("NullAway.Init")
    private String name;

    @Option(names = "--undo", description = "Allow the node to lead groups again.")
    private boolean undo;

    @Override
    public Integer call() throws InterruptedException {
        ClusterReport report = cluster.report();
        String node = report.node(name).id();
        Change change = new Change.Drain(node, !undo);
        submit(change);
        if (!undo && await(change, remaining -> ": " + remaining + ". Draining continues in the background")) {
            println(report.map().name(node) + " leads no group");
        }
        return 0;
    }
}
