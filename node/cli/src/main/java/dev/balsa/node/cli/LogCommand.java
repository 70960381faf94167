package dev.balsa.node.cli;

import dev.balsa.node.cli.parts.Subcommand;
import dev.balsa.node.replica.Replica;
import dev.balsa.proto.error.UserError;
import java.nio.file.Files;
import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.ParameterException;

/** {@code balsa log}: the replicated log of a stopped node. */
@Command(
        name = "log",
        description = "Inspect or export the Raft log of a stopped node, without modifying it.",
        footer = {
            "",
            "Examples:",
            "  balsa log show --dir .balsa/node1 --group 0 --from 100 --to 120",
            "  balsa log export --dir .balsa/node1 --out appendonly.aof"
        },
        subcommands = {LogShowCommand.class, LogExportCommand.class})
final class LogCommand extends Subcommand implements Runnable {
    @Override
    public void run() {
        throw new ParameterException(
                spec.commandLine(), "missing subcommand. For example: balsa log show --dir .balsa/node1");
    }

    /** Returns a group's directory within a node's directory, or throws if it contains no log. */
    static Path groupDirectory(Path directory, int group) {
        Path found = directory.resolve(Replica.name(group));
        if (!Files.isDirectory(found.resolve("log"))) {
            throw new UserError(found.resolve("log") + " does not exist: check that " + directory
                    + " is the data directory of a node that has group " + group);
        }
        return found;
    }
}
