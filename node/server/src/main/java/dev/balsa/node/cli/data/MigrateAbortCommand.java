package dev.balsa.node.cli.data;

import dev.balsa.node.cli.parts.Subcommand;
import dev.balsa.node.migrate.MigrationTarget;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code balsa migrate abort}: the cluster is its own again. */
@Command(name = "abort", description = "The cluster keeps what it has, follows no longer, and takes writes.")
final class MigrateAbortCommand extends Subcommand implements Callable<Integer> {
    @Mixin
    @SuppressWarnings("NullAway.Init")
    private MigrateOptions options;

    @Override
    public Integer call() throws IOException {
        try (MigrationTarget target = options.target()) {
            boolean followed = target.isFollowing();
            target.end();
            say(target + (followed ? " takes writes now" : " followed nothing"));
        }
        return 0;
    }
}
