package dev.balsa.node.cli.data;

import dev.balsa.node.cli.parts.Subcommand;
import dev.balsa.node.migrate.MigrationTarget;
import dev.balsa.node.migrate.Preflight;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code balsa migrate check}: checks the preconditions of a migration. */
@Command(
        name = "check",
        description = "Check whether a migration can succeed, without changing anything. Tests versions, ACL"
                + " permissions, the type of every key and one value of each type.")
final class MigrateCheckCommand extends Subcommand implements Callable<Integer> {
    @Mixin
    private final MigrateOptions options = new MigrateOptions();

    @Option(
            names = "--by",
            defaultValue = "psync",
            paramLabel = "METHOD",
            description = "Migration method to check: psync (default) or scan.")
    @SuppressWarnings("NullAway.Init")
    private String way;

    @Override
    public Integer call() throws IOException {
        quiet();
        try (MigrationTarget target = options.target()) {
            new Preflight(options.source(), options.sourceAccess(), options.search(), target, this::println)
                    .run(MigrateCommand.isScan(way), true);
        }
        return 0;
    }
}
