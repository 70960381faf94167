package dev.balsa.node.cli;

import dev.balsa.node.cli.parts.Subcommand;
import dev.balsa.node.export.LogExport;
import dev.balsa.proxy.config.UserError;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help.Visibility;
import picocli.CommandLine.Option;

/** {@code balsa log export}. */
@Command(
        name = "export",
        sortOptions = false,
        description = "Export a group's latest snapshot and the log after it as a Redis append-only file (AOF).",
        footer = {
            "",
            "The file consists of an RDB preamble, if there is a snapshot, followed by commands. The preamble",
            "needs Redis 7.0, or a later release if the data uses its features. To load the file:",
            "  mkdir restored && mv appendonly.aof restored/",
            "  redis-check-aof restored/appendonly.aof",
            "  redis-server --dir restored --appendonly yes",
            "Export each group to its own file; the keys of different groups do not overlap.",
            "",
            "TTLs are written as absolute expiry times. Where a key expired between two commands, the file has a DEL,",
            "so that Redis replays each command on the same data as Balsa did. To find these places, the export",
            "replays the log, and needs as much memory as the data set.",
            "",
            "The export contains this node's log only. Its last entries may be uncommitted writes that were never",
            "acknowledged, and acknowledged writes may be missing if the node was lagging. Prefer the most recent",
            "leader (see 'balsa status'), or stop earlier with --until. In a single-member group, every entry is",
            "committed.",
            "",
            "If the log contains a slot migration, the file has only the final state of the group.",
            "",
            "Examples:",
            "  balsa log export --dir .balsa/node1",
            "  balsa log export --dir /var/lib/balsa --group 2 --until 1000 --out group2.aof"
        })
final class LogExportCommand extends Subcommand implements Callable<Integer> {
    private static final int REDIS_DATABASES = 16;

    @Option(names = "--dir", required = true, description = "Data directory of the node.")
    @SuppressWarnings("NullAway.Init")
    private Path directory;

    @Option(names = "--group", defaultValue = "0",
            description = "Id of the group to export (default: ${DEFAULT-VALUE}).")
    private int group;

    @Option(names = "--out", defaultValue = "appendonly.aof", paramLabel = "FILE",
            description = "Output file, which must not exist (default: ${DEFAULT-VALUE}).")
    @SuppressWarnings("NullAway.Init")
    private Path out;

    @Option(names = "--until", defaultValue = "9223372036854775807", showDefaultValue = Visibility.NEVER,
            paramLabel = "INDEX", description = "Index of the last log entry to export (default: the end of the log).")
    private long until;

    @Option(names = "--databases", defaultValue = "16", paramLabel = "N",
            description = "Number of databases that the node is configured with (default: ${DEFAULT-VALUE}).")
    private int databases;

    @Override
    public Integer call() throws IOException {
        quiet();
        Path source = LogCommand.groupDirectory(directory, group);
        if (Files.exists(out)) {
            throw new UserError(out + " already exists: choose a different file with --out");
        }
        if (databases < 1) {
            throw new UserError("--databases must be at least 1");
        }
        Path target = out.toAbsolutePath();
        Path temporary = target.resolveSibling(target.getFileName() + ".tmp");
        try {
            LogExport.Result result = LogExport.write(new LogExport.Source(source, until, databases), temporary);
            Files.move(temporary, target, StandardCopyOption.ATOMIC_MOVE);
            report(result);
            return 0;
        } catch (IOException e) {
            spec.commandLine().getErr().println("balsa: nothing was exported: " + e.getMessage());
            return 1;
        } finally {
            Files.deleteIfExists(temporary);
        }
    }

    private void report(LogExport.Result result) {
        say(out + ": " + result.bytes() + " bytes");
        say("  " + (result.snapshotIndex() == 0
                ? "no snapshot"
                : "snapshot up to index " + result.snapshotIndex()));
        say("  " + result.entries() + " log entries up to index " + result.lastIndex() + ": "
                + result.commands() + " commands, " + result.expired() + " of them DELs of expired keys");
        if (result.damagedSnapshot() != null) {
            say("  a newer snapshot is corrupt and was not needed: " + result.damagedSnapshot());
        }
        if (result.members() > 1) {
            say("  the group has " + result.members()
                    + " members: the last entries may not be committed (see --help)");
        }
        say("To load it into an empty redis-server:");
        say("  mkdir restored && cp " + out + " restored/appendonly.aof");
        say("  redis-check-aof restored/appendonly.aof");
        say("  redis-server --dir restored --appendonly yes"
                + (result.databases() > REDIS_DATABASES ? " --databases " + result.databases() : ""));
    }
}
