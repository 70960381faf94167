package dev.balsa.node.cli.data;

import dev.balsa.node.cli.parts.Subcommand;
import dev.balsa.node.migrate.Migration;
import dev.balsa.node.migrate.MigrationTarget;
import dev.balsa.node.migrate.ScanCopy;
import dev.balsa.proxy.config.UserError;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code balsa migrate}: data of a running Redis come over while it goes on. */
@Command(
        name = "migrate",
        description = "Takes over the data of a running Redis, and then each of its changes, until clients move.",
        subcommands = {
            MigrateCheckCommand.class, MigrateVerifyCommand.class, MigrateFinishCommand.class, MigrateAbortCommand.class
        },
        footer = {
            "",
            "Meanwhile the cluster may be read and takes no other writes. It knows how far it is: after Ctrl-C or any",
            "break the same command goes on from there.",
            "",
            "Examples:",
            "  balsa migrate redis://10.0.0.5:6379 --to 10.0.1.1:6379",
            "  balsa migrate finish redis://10.0.0.5:6379 --to 10.0.1.1:6379"
        })
public final class MigrateCommand extends Subcommand implements Callable<Integer> {
    @Mixin
    @SuppressWarnings("NullAway.Init")
    private MigrateOptions options;

    @Option(names = "--replace", description = "Keys that the cluster has may go.")
    private boolean replace;

    @Option(names = "--by", defaultValue = "psync", paramLabel = "WAY",
            description = "psync: follows the source (default). scan: copies it again and again until it changes no "
                    + "more, where nobody may follow it.")
    @SuppressWarnings("NullAway.Init")
    private String way;

    @Option(names = "--spool", defaultValue = "${sys:java.io.tmpdir}", paramLabel = "DIR",
            description = "Where lies what the cluster has not taken yet (default ${DEFAULT-VALUE}).")
    @SuppressWarnings("NullAway.Init")
    private Path directory;

    @Override
    public Integer call() throws IOException, InterruptedException {
        quiet();
        boolean scans = isScan(way);
        Thread interrupted = new Thread(() -> say(scans ? "stopped    the target has a part of the keys: run the"
                + " command again with --replace" : "stopped    a target that follows stays read-only: run the same"
                + " command to resume, or 'balsa migrate abort'"));
        Runtime.getRuntime().addShutdownHook(interrupted);
        try (MigrationTarget target = options.target()) {
            if (scans) {
                new ScanCopy(options.source(), options.sourceAccess(), target, replace, this::say).run();
            } else {
                new Migration(options.source(), options.sourceAccess(), target, directory, replace, this::say).run();
            }
        } finally {
            Runtime.getRuntime().removeShutdownHook(interrupted);
        }
        return 0;
    }

    static boolean isScan(String way) {
        if (!way.equals("psync") && !way.equals("scan")) {
            throw new UserError("--by is psync or scan");
        }
        return way.equals("scan");
    }
}
