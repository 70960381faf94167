package dev.balsa.node.cli.data;

import dev.balsa.node.backup.Archive;
import dev.balsa.node.backup.Backup;
import dev.balsa.node.cli.parts.Subcommand;
import java.io.IOException;
import java.time.Instant;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code balsa backup list}. */
@Command(
        name = "list",
        description = "List the backups, and the time range that each one covers for point-in-time recovery.")
final class BackupListCommand extends Subcommand implements Callable<Integer> {
    @Mixin
    private final BackupDestination place = new BackupDestination();

    @Override
    public Integer call() throws IOException {
        Archive.Catalog catalog = place.archive().catalog();
        for (Backup backup : catalog.backups()) {
            Instant end = catalog.log().end(backup);
            println(String.format(
                    Locale.ROOT,
                    "%s  %s  %10s%s",
                    backup.id(),
                    backup.recoveryPoint(),
                    Length.size(backup.bytes()),
                    end.equals(backup.recoveryPoint()) ? "" : "  and any second up to " + end));
        }
        return 0;
    }
}
