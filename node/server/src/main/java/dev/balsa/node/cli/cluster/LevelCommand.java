package dev.balsa.node.cli.cluster;

import dev.balsa.node.cli.parts.Subcommand;
import dev.balsa.node.cli.remote.AnyNode;
import dev.balsa.node.client.ClusterReport;
import dev.balsa.node.client.ClusterVersions;
import dev.balsa.node.client.ConnectOptions;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code balsa cluster level}: confirms an upgrade. */
@Command(
        name = "level",
        sortOptions = false,
        description = "Confirms an upgrade: nodes may write what the version before cannot read. Until then each of"
                + " them can go back to that version, and what is new in this one is refused.",
        footer = {
            "",
            "This cannot be undone. All nodes must be up, and run a version that knows the level. A cluster that",
            "this version has founded has its highest level, 3, from the start.",
            "",
            "Examples:",
            "  balsa cluster level 3 --dry-run",
            "  balsa cluster level 3 --addr db1:6379"
        })
final class LevelCommand extends Subcommand implements Callable<Integer> {
    @Parameters(paramLabel = "N", description = "The level.")
    private int level;

    @Option(names = "--dry-run", description = "Only says whether it can be.")
    private boolean dryRun;

    @Mixin
    @SuppressWarnings("NullAway.Init")
    private AnyNode cluster;

    @Override
    public Integer call() throws IOException {
        ConnectOptions access = cluster.access();
        ClusterReport report = cluster.report(access);
        ClusterVersions.requirePossible(report, level);
        if (ClusterVersions.below(report, level).isEmpty()) {
            say("nothing to do: all nodes are at level " + level + " or above");
        } else if (dryRun) {
            say("all nodes can have level " + level + "; the version before could not read their data afterwards");
        } else {
            ClusterVersions.raise(report, level, access);
            say("all nodes are at level " + level + "; there is no way back to the version before but a dump");
        }
        return 0;
    }
}
