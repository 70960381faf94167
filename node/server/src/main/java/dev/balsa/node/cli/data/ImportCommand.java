package dev.balsa.node.cli.data;

import dev.balsa.node.aof.RedisData;
import dev.balsa.node.aof.Staging;
import dev.balsa.node.cli.parts.Subcommand;
import dev.balsa.node.cli.remote.AccessOptions;
import dev.balsa.proxy.config.UserError;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code balsa import}: the data of a Redis into a running cluster. */
@Command(
        name = "import",
        sortOptions = false,
        description = "Copies the keys of a dump or of appendonly files into a running server or cluster, with their "
                + "times to live.",
        footer = {
            "",
            "Keys that exist are left alone and counted, unless --replace is given. The files are read into memory "
                    + "first. Lost connections and changes of leaders are survived. An import that was ended goes on "
                    + "when the same command is given again; with --replace it begins again.",
            "",
            "Examples:",
            "  balsa import dump.rdb",
            "  balsa import /var/lib/redis/appendonlydir --addr 10.0.0.1:6379",
            "  balsa import /var/lib/redis --replace        its appendonly files, or else its dump"
        })
public final class ImportCommand extends Subcommand implements Callable<Integer> {
    @Parameters(paramLabel = "FILE",
            description = "dump.rdb, appendonly.aof, an appendonlydir, or a directory with one of them.")
    @SuppressWarnings("NullAway.Init")
    private Path file;

    @Option(names = "--addr", defaultValue = "127.0.0.1:6379", paramLabel = "HOST:PORT",
            description = "Where to (default ${DEFAULT-VALUE}).")
    @SuppressWarnings("NullAway.Init")
    private String address;

    @Mixin
    @SuppressWarnings("NullAway.Init")
    private AccessOptions access;

    @Option(names = "--replace", description = "Overwrites keys that exist.")
    private boolean replace;

    @Override
    public Integer call() {
        if (!Files.isReadable(file)) {
            throw new UserError(file + " cannot be read");
        }
        PrintWriter out = spec.commandLine().getOut();
        try (Staging staging = read(out); ImportLink link = new ImportLink(address, access.access(), out)) {
            say(staging.toString());
            ImportRun run = new ImportRun(staging, link, new ImportRun.Manner(replace, 0), this::say);
            try {
                run.run();
            } catch (IOException e) {
                throw new UserError(address + ": " + e.getMessage() + ". " + run.progress()
                        + "; the same command " + (replace ? "begins again" : "goes on with the others"));
            }
        }
        return 0;
    }

    private Staging read(PrintWriter out) {
        try {
            return Staging.load(RedisData.at(file), new WarningPrinter(out));
        } catch (IOException e) {
            throw new UserError(String.valueOf(e.getMessage()));
        }
    }

    private record WarningPrinter(PrintWriter out) implements RedisData.Listener {
        @Override
        public void odd(String line) {
            out.println("  " + line);
        }

        @Override
        public void moved(Path file, long bytes) {}
    }
}
