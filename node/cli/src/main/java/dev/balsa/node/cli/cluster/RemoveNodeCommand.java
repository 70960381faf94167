package dev.balsa.node.cli.cluster;

import dev.balsa.node.change.Change;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code balsa cluster remove}: removes a running or dead node. */
@Command(
        name = "remove",
        sortOptions = false,
        description = "Remove a running or dead node from the cluster. A running node transfers its leadership, serves"
                + " until it has left all groups, and then stops.",
        footer = {
            "",
            "To replace a node, first start the new one with 'balsa node --join HOST:PORT', and remove the old one",
            "when the new one has all data. If the removal is refused, the command prints the reason, changes",
            "nothing and exits with a nonzero status.",
            "",
            "Examples:",
            "  balsa cluster remove db3 --dry-run",
            "  balsa cluster remove db3 --wait 600 --addr db1:6379"
        })
final class RemoveNodeCommand extends NodeRemoval {
    @Parameters(
            paramLabel = "NODE",
            description = "Node to remove: its name in 'balsa status', its host:port or its id.")
    @SuppressWarnings("NullAway.Init")
    private String name;

    @Override
    public Integer call() throws InterruptedException {
        return remove(name, id -> new Change.RemoveNode(id, false));
    }
}
