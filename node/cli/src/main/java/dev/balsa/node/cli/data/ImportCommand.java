package dev.balsa.node.cli.data;

import dev.balsa.node.aof.RedisData;
import dev.balsa.node.aof.Staging;
import dev.balsa.node.cli.parts.Subcommand;
import dev.balsa.node.cli.remote.AnyNode;
import dev.balsa.node.client.IoErrors;
import dev.balsa.proto.error.UserError;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code balsa import}: loads Redis data files into a running cluster. */
@Command(
        name = "import",
        sortOptions = false,
        description = "Import the keys of a Redis RDB or AOF file, with their TTLs, into a running server or cluster.",
        footer = {
            "",
            "Existing keys and function libraries are kept and reported, unless --replace is given. The files are",
            "staged first, in memory and in temporary files. The import retries after lost connections and leader",
            "changes. To resume an interrupted import, repeat the command; with --replace it starts over.",
            "",
            "Examples:",
            "  balsa import dump.rdb",
            "  balsa import /var/lib/redis/appendonlydir --addr 10.0.0.1:6379",
            "  balsa import /var/lib/redis --replace        uses the AOF files if present, otherwise the dump"
        })
public final class ImportCommand extends Subcommand implements Callable<Integer> {
    @Parameters(
            paramLabel = "FILE",
            description = "File to import: dump.rdb, appendonly.aof, an appendonlydir, or a directory that contains"
                    + " one of them.")
    @SuppressWarnings("NullAway.Init")
    private Path file;

    @Mixin
    private final AnyNode cluster = new AnyNode();

    @Option(
            names = "--replace",
            description = "Overwrite existing keys and function libraries that have the same name as an imported one."
                    + " Other keys are not deleted.")
    private boolean replace;

    @Override
    public Integer call() {
        if (!Files.isReadable(file)) {
            throw new UserError(file + " cannot be read");
        }
        PrintWriter out = spec.commandLine().getOut();
        try (Staging staging = read(out);
                ImportLink link = new ImportLink(cluster.address(), cluster.access(), out)) {
            println(staging.toString());
            ImportRun run = new ImportRun(staging, link, new ImportRun.Manner(replace, 0), this::println);
            try {
                run.run();
            } catch (IOException e) {
                throw new UserError(cluster.address() + ": " + e.getMessage() + ". " + run.progress()
                        + "; the same command " + (replace ? "starts over" : "imports the remaining keys"));
            }
        } catch (IOException e) {
            throw new UserError(IoErrors.reason(e));
        }
        return 0;
    }

    private Staging read(PrintWriter out) {
        try {
            return Staging.load(RedisData.at(file), line -> out.println("  " + line));
        } catch (IOException e) {
            throw new UserError(String.valueOf(e.getMessage()));
        }
    }
}
