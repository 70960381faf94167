package dev.balsa.node.cli.data;

import dev.balsa.node.cli.error.Typos;
import dev.balsa.node.cli.parts.Subcommand;
import dev.balsa.node.migrate.Migration;
import dev.balsa.node.migrate.MigrationTarget;
import dev.balsa.node.migrate.ScanCopy;
import dev.balsa.proto.error.UserError;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code balsa migrate}: live migration from a running Redis. */
@Command(
        name = "migrate",
        description = "Migrate from a running Redis: copy its data, then replicate its changes until the cutover.",
        subcommands = {
            MigrateCheckCommand.class,
            MigrateVerifyCommand.class,
            MigrateFinishCommand.class,
            MigrateAbortCommand.class
        },
        footer = {
            "",
            "During the migration the cluster is read-only for clients. It stores its replication offset, so the",
            "same command resumes after Ctrl-C or any other interruption.",
            "",
            "Examples:",
            "  balsa migrate redis://10.0.0.5:6379 --to 10.0.1.1:6379",
            "  balsa migrate finish redis://10.0.0.5:6379 --to 10.0.1.1:6379"
        })
public final class MigrateCommand extends Subcommand implements Callable<Integer> {
    @Mixin
    private final MigrateOptions options = new MigrateOptions();

    @Option(
            names = "--replace",
            description =
                    "Delete all existing keys and search indexes of the target cluster before copying, and replace its"
                            + " function libraries. Without this option, a target that has any is refused.")
    private boolean replace;

    @Option(
            names = "--by",
            defaultValue = "psync",
            paramLabel = "METHOD",
            description = "Migration method. psync (default) replicates from the source. scan copies the source"
                    + " repeatedly until a pass finds no changes; use it if the source refuses PSYNC.")
    @SuppressWarnings("NullAway.Init")
    private String way;

    @Option(
            names = "--spool",
            defaultValue = "${sys:java.io.tmpdir}",
            paramLabel = "DIR",
            description = "Directory that buffers the copy and the changes not yet applied to the target (default:"
                    + " ${DEFAULT-VALUE}).")
    @SuppressWarnings("NullAway.Init")
    private Path directory;

    @Override
    public Integer call() throws IOException, InterruptedException {
        quiet();
        Typos.rejectMisspelledSubcommand(spec);
        boolean scans = isScan(way);
        Thread interrupted = new Thread(() -> println(
                scans
                        ? "stopped    the target has only some of the keys: run the" + " command again with --replace"
                        : "stopped    a replicating target stays read-only: run the same"
                                + " command to resume, or 'balsa migrate abort'"));
        Runtime.getRuntime().addShutdownHook(interrupted);
        try (MigrationTarget target = options.target()) {
            if (scans) {
                new ScanCopy(options.source(), options.sourceAccess(), options.search(), target, replace, this::println)
                        .run();
            } else {
                new Migration(
                                options.source(),
                                options.sourceAccess(),
                                options.search(),
                                target,
                                directory,
                                replace,
                                this::println)
                        .run();
            }
        } finally {
            Runtime.getRuntime().removeShutdownHook(interrupted);
        }
        return 0;
    }

    static boolean isScan(String way) {
        if (!way.equals("psync") && !way.equals("scan")) {
            throw new UserError("--by must be psync or scan");
        }
        return way.equals("scan");
    }
}
