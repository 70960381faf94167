package dev.balsa.node.cli;

import dev.balsa.node.bootstrap.StartMap;
import dev.balsa.node.cli.parts.Subcommand;
import dev.balsa.node.export.LogExport;
import dev.balsa.node.replica.ReplicaRegistry;
import dev.balsa.proto.error.UserError;
import dev.balsa.proxy.acl.Definition;
import dev.balsa.proxy.acl.UserFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help.Visibility;
import picocli.CommandLine.Option;

/** {@code balsa log export}. */
@Command(
        name = "export",
        sortOptions = false,
        description = "Export the data of a stopped node as a Redis append-only file (AOF).",
        footer = {
            "",
            "The file of one group consists of an RDB preamble, if there is a snapshot, followed by commands. The",
            "file of several groups has only their final state. The preamble needs Redis 7.0, or a later release",
            "if the data uses its features. 'balsa import FILE' loads the file into Balsa. To load it into Redis:",
            "  mkdir restored && mv appendonly.aof restored/",
            "  redis-check-aof restored/appendonly.aof",
            "  redis-server --dir restored --appendonly yes",
            "If ACL commands have changed the users, they are written to FILE.acl.",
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
            "The file has only the final state of the group if the log contains a slot migration, or a RESTORE or COPY",
            "that Redis might skip, such as that of a JSON document. Redis then loads all keys or refuses the file.",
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

    @Option(names = "--group", description = "Id of the only group to export (default: all groups).")
    private @Nullable Integer group;

    @Option(
            names = "--out",
            defaultValue = "appendonly.aof",
            paramLabel = "FILE",
            description = "Output file, which must not exist (default: ${DEFAULT-VALUE}).")
    @SuppressWarnings("NullAway.Init")
    private Path out;

    @Option(
            names = "--until",
            defaultValue = "9223372036854775807",
            showDefaultValue = Visibility.NEVER,
            paramLabel = "INDEX",
            description = "Index of the last log entry to export (default: the end of the log).")
    private long until;

    @Option(
            names = "--databases",
            defaultValue = "16",
            paramLabel = "N",
            description = "Number of databases that the node is configured with (default: ${DEFAULT-VALUE}).")
    private int databases;

    @Override
    public Integer call() throws IOException {
        quiet();
        SortedMap<Integer, LogExport.Source> sources = sources();
        Path users = out.resolveSibling(out.getFileName() + ".acl");
        for (Path file : List.of(out, users)) {
            if (Files.exists(file)) {
                throw new UserError(file + " already exists: choose a different file with --out");
            }
        }
        if (databases < 1) {
            throw new UserError("--databases must be at least 1");
        }
        Path target = out.toAbsolutePath();
        Path temporary = target.resolveSibling(target.getFileName() + ".tmp");
        try {
            Map<Integer, LogExport.Result> results = sources.size() > 1
                    ? LogExport.write(sources, temporary)
                    : Map.of(
                            sources.firstKey(),
                            LogExport.write(sources.firstEntry().getValue(), temporary));
            LogExport.Result metadata = results.get(ReplicaRegistry.METADATA_GROUP);
            if (metadata != null && metadata.users().version() > 0) {
                UserFile.write(
                        users, UserFile.lines(new Definition(0, metadata.users().rules())));
                println(users + ": " + metadata.users().rules().size() + " users, in the format of an aclfile");
            }
            Files.move(temporary, target, StandardCopyOption.ATOMIC_MOVE);
            report(results);
            return 0;
        } catch (IOException e) {
            spec.commandLine()
                    .getErr()
                    .println("balsa: nothing was exported: " + e.getMessage()
                            + (sources.size() > 1 ? ". --group exports one group at a time" : ""));
            return 1;
        } finally {
            Files.deleteIfExists(temporary);
        }
    }

    private SortedMap<Integer, LogExport.Source> sources() throws IOException {
        List<Integer> all =
                group != null ? List.of(group) : Files.isDirectory(directory) ? StartMap.groups(directory) : List.of();
        if (all.size() > 1 && until != Long.MAX_VALUE) {
            throw new UserError("--until needs --group, because each group has its own log");
        }
        SortedMap<Integer, LogExport.Source> sources = new TreeMap<>();
        for (int id : all.isEmpty() ? List.of(ReplicaRegistry.METADATA_GROUP) : all) {
            sources.put(id, new LogExport.Source(LogCommand.groupDirectory(directory, id), until, databases));
        }
        return sources;
    }

    private void report(Map<Integer, LogExport.Result> results) throws IOException {
        println(out + ": " + Files.size(out) + " bytes");
        results.forEach((id, result) -> {
            if (result.onlyState()) {
                println("  group " + id + ": its state at log index " + result.lastIndex());
            } else {
                println("  "
                        + (result.snapshotIndex() == 0
                                ? "no snapshot"
                                : "snapshot up to index " + result.snapshotIndex()));
                println("  " + result.entries() + " log entries up to index " + result.lastIndex() + ": "
                        + result.commands() + " commands, " + result.expired() + " of them DELs of expired keys");
            }
            if (result.damagedSnapshot() != null) {
                println("  a newer snapshot is corrupt and was not needed: " + result.damagedSnapshot());
            }
            if (result.members() > 1) {
                println("  the group has " + result.members()
                        + " members: the last entries may not be committed (see --help)");
            }
        });
        int needed = results.values().stream()
                .mapToInt(LogExport.Result::databases)
                .max()
                .orElse(0);
        println("To load it into Balsa:");
        println("  balsa import " + out + " --addr HOST:PORT");
        println("To load it into an empty redis-server:");
        println("  mkdir restored && cp " + out + " restored/appendonly.aof");
        println("  redis-check-aof restored/appendonly.aof");
        println("  redis-server --dir restored --appendonly yes"
                + (needed > REDIS_DATABASES ? " --databases " + needed : ""));
        if (results.values().stream().anyMatch(LogExport.Result::hasIndexes)) {
            println("Redis does not load search indexes from an RDB preamble: create them there with FT.CREATE.");
        }
    }
}
