package dev.balsa.node.cli.cluster;

import dev.balsa.node.cli.parts.Subcommand;
import dev.balsa.node.cli.remote.AnyNode;
import dev.balsa.node.client.ClusterReport;
import dev.balsa.node.client.ClusterVersions;
import dev.balsa.node.client.ConnectOptions;
import dev.balsa.proto.log.ClusterVersion;
import dev.balsa.proto.log.Feature;
import java.io.IOException;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/** {@code balsa cluster finalize-upgrade}: raises the cluster version, which ends the possibility of a rollback. */
@Command(
        name = "finalize-upgrade",
        aliases = "level",
        sortOptions = false,
        description = "Finalize a rolling upgrade by raising the cluster version. Until then, nodes can be rolled back"
                + " and new features are disabled.",
        footer = {
            "",
            "This cannot be undone: the previous release cannot read the data afterwards. All nodes must be up and",
            "upgraded. A new cluster starts at the newest version.",
            "",
            "Examples:",
            "  balsa cluster finalize-upgrade --dry-run",
            "  balsa cluster finalize-upgrade --addr db1:6379"
        })
final class FinalizeUpgradeCommand extends Subcommand implements Callable<Integer> {
    @Parameters(
            arity = "0..1",
            paramLabel = "VERSION",
            description = "Cluster version to raise to (default: the newest). The alias 'level' requires it.")
    private @Nullable Integer version;

    @Option(names = "--dry-run", description = "Check the preconditions and change nothing.")
    private boolean dryRun;

    @Mixin
    private final AnyNode cluster = new AnyNode();

    @Override
    public Integer call() throws IOException {
        // The alias without a version reads like a query, and must not start an irreversible change.
        if (version == null
                && !spec.root().commandLine().getParseResult().expandedArgs().contains(spec.name())) {
            throw new ParameterException(spec.commandLine(), "Missing required parameter: 'VERSION'");
        }
        int number = version == null ? ClusterVersion.NEWEST.number() : version;
        ConnectOptions access = cluster.access();
        ClusterReport report = cluster.report(access);
        ClusterVersion target = ClusterVersions.requirePossible(report, number);
        if (ClusterVersions.below(report, target).isEmpty()) {
            say("nothing to do: all nodes are at cluster version " + number + " or above");
        } else if (dryRun) {
            say("all nodes support cluster version " + number + "; a rollback will be impossible afterwards");
        } else {
            ClusterVersions.raise(report, target, access);
            say("all nodes are at cluster version " + number + "; a rollback is no longer possible");
            if (target.supports(Feature.SHARED_CONFIG)
                    && !ClusterVersions.lowest(report).supports(Feature.SHARED_CONFIG)
                    && ClusterVersions.keepClusterEnabled(report, access)) {
                say("info-cluster-enabled is now yes, so that cluster clients that are seeded at port keep working");
            }
        }
        return 0;
    }
}
