package dev.balsa.node.cli.data;

import dev.balsa.node.cli.parts.Subcommand;
import dev.balsa.node.migrate.LiveComparison;
import dev.balsa.node.migrate.MigrationTarget;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code balsa migrate verify}: compares the source and the target. */
@Command(
        name = "verify",
        description = "Compare all values of the source and the target at a consistent point, while both keep running."
                + " 'balsa migrate' must be running. The exit status is 1 if they differ.")
final class MigrateVerifyCommand extends Subcommand implements Callable<Integer> {
    @Mixin
    private final MigrateOptions options = new MigrateOptions();

    @Option(
            names = "--spool",
            defaultValue = "${sys:java.io.tmpdir}",
            paramLabel = "DIR",
            description = "Directory for temporary files; needs space for two copies of the data set (default:"
                    + " ${DEFAULT-VALUE}).")
    @SuppressWarnings("NullAway.Init")
    private Path spool;

    @Override
    public Integer call() throws IOException, InterruptedException {
        quiet();
        try (MigrationTarget target = options.target();
                Scratch scratch = Scratch.in(spool)) {
            boolean same = new LiveComparison(
                            options.source(), options.sourceAccess(), target, scratch.directory(), this::println)
                    .run();
            return same ? 0 : 1;
        }
    }
}
