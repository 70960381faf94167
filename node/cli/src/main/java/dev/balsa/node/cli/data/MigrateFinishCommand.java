package dev.balsa.node.cli.data;

import dev.balsa.node.cli.parts.Subcommand;
import dev.balsa.node.migrate.Cutover;
import dev.balsa.node.migrate.MigrationTarget;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code balsa migrate finish}: switches writes over to the cluster. */
@Command(
        name = "finish",
        description = "Cut over to the cluster: briefly pause writes on the source, apply the last change, and make"
                + " the cluster writable. The source rejects writes afterwards. 'balsa migrate' must be running.")
final class MigrateFinishCommand extends Subcommand implements Callable<Integer> {
    @Mixin
    private final MigrateOptions options = new MigrateOptions();

    @Override
    public Integer call() throws IOException, InterruptedException {
        try (MigrationTarget target = options.target()) {
            new Cutover(options.source(), options.sourceAccess(), options.search(), target, this::println).run();
        }
        return 0;
    }
}
