package dev.balsa.node.cli.data;

import dev.balsa.node.cli.parts.Subcommand;
import dev.balsa.node.migrate.MigrationTarget;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code balsa migrate abort}: cancels a migration and makes the cluster writable. */
@Command(
        name = "abort",
        description = "Abort a migration. The cluster keeps the data copied so far, stops replicating and accepts"
                + " writes. The source is not changed.")
final class MigrateAbortCommand extends Subcommand implements Callable<Integer> {
    @Mixin
    private final MigrateOptions options = new MigrateOptions();

    @Override
    public Integer call() throws IOException {
        try (MigrationTarget target = options.target()) {
            boolean followed = target.isFollowing();
            target.end();
            println(target + (followed ? " now accepts writes" : " has no migration in progress"));
        }
        return 0;
    }
}
