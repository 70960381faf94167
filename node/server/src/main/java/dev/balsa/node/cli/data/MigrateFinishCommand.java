package dev.balsa.node.cli.data;

import dev.balsa.node.cli.parts.Subcommand;
import dev.balsa.node.migrate.Cutover;
import dev.balsa.node.migrate.MigrationTarget;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code balsa migrate finish}: from now on the cluster takes the writes. */
@Command(name = "finish",
        description = "Holds up writes at the source for a moment, takes over the last one, and has the cluster take "
                + "them from now on. 'balsa migrate' must be running.")
final class MigrateFinishCommand extends Subcommand implements Callable<Integer> {
    @Mixin
    @SuppressWarnings("NullAway.Init")
    private MigrateOptions options;

    @Override
    public Integer call() throws IOException, InterruptedException {
        PrintWriter out = spec.commandLine().getOut();
        try (MigrationTarget target = options.target()) {
            new Cutover(options.source(), options.sourceAccess(), target, out::println).run();
        }
        out.flush();
        return 0;
    }
}
