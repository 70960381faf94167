package dev.balsa.node.cli.cluster;

import dev.balsa.node.change.Change;
import dev.balsa.proto.log.ClusterVersion;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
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
final class FinalizeUpgradeCommand extends ChangeCommand {
    @Parameters(
            arity = "0..1",
            paramLabel = "VERSION",
            description = "Cluster version to raise to (default: the newest). The alias 'level' requires it.")
    private @Nullable Integer version;

    @Override
    public Integer call() throws InterruptedException {
        // The alias without a version reads like a query, and must not start an irreversible change.
        if (version == null
                && !spec.root().commandLine().getParseResult().expandedArgs().contains(spec.name())) {
            throw new ParameterException(spec.commandLine(), "Missing required parameter: 'VERSION'");
        }
        submit(new Change.FinalizeUpgrade(version == null ? ClusterVersion.NEWEST.number() : version));
        return 0;
    }
}
