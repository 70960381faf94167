package dev.balsa.node.cli;

import dev.balsa.node.cli.parts.Subcommand;
import dev.balsa.node.replica.Replica;
import dev.balsa.proxy.config.UserError;
import java.nio.file.Files;
import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.ParameterException;

/** {@code balsa log}: the replicated log of a stopped node. */
@Command(
        name = "log",
        description = "Reads the replicated log of a stopped node. Changes nothing.",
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
        throw new ParameterException(spec.commandLine(),
                "what about the log? For example: balsa log show --dir .balsa/node1");
    }

    /** The directory of a group in a node's, or the error that says what is there instead. */
    static Path groupDirectory(Path directory, int group) {
        Path found = directory.resolve(Replica.name(group));
        if (!Files.isDirectory(found.resolve("log"))) {
            throw new UserError(found.resolve("log") + " is not there: is " + directory
                    + " a node's dir, and does it have group " + group + "?");
        }
        return found;
    }
}
