package dev.balsa.node.cli.cluster;

import dev.balsa.node.change.Change;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code balsa cluster replace}: replaces a running or dead node with another. */
@Command(
        name = "replace",
        sortOptions = false,
        description = "Replace a running or dead node with another. The old node leaves the cluster and stops when the"
                + " new one has all data.",
        footer = {
            "",
            "Start the new node with 'balsa node --join HOST:PORT', before this command or while it waits.",
            "To reverse a finished replacement, empty the data directory of OLD, start OLD with --join, and run",
            "'balsa cluster replace NEW OLD'.",
            "",
            "Examples:",
            "  balsa cluster replace db3 db4 --wait 600 --addr db1:6379",
            "  balsa cluster replace db3 db4 --dry-run"
        })
final class ReplaceCommand extends NodeRemoval {
    @Parameters(
            index = "0",
            paramLabel = "OLD",
            description = "Node to replace: its name in 'balsa status', its host:port or its id.")
    @SuppressWarnings("NullAway.Init")
    private String old;

    @Parameters(
            index = "1",
            paramLabel = "NEW",
            description = "Replacement node: its name in 'balsa status', its host:port or its id.")
    @SuppressWarnings("NullAway.Init")
    private String successor;

    @Override
    public Integer call() throws InterruptedException {
        return remove(old, id -> new Change.ReplaceNode(id, successor));
    }
}
