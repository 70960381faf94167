package dev.balsa.node.cli.data;

import dev.balsa.node.backup.Archive;
import dev.balsa.node.backup.Backup;
import dev.balsa.node.backup.BackupRun;
import dev.balsa.node.backup.Origin;
import dev.balsa.node.backup.Retention;
import dev.balsa.node.cli.parts.Subcommand;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code balsa backup now}. */
@Command(name = "now", description = "Take one consistent full backup while the cluster keeps serving writes.")
final class BackupNowCommand extends Subcommand implements Callable<Integer> {
    private static final long REPORT_NANOS = TimeUnit.SECONDS.toNanos(2);

    @Mixin
    private final BackupDestination place = new BackupDestination();

    @Mixin
    private final BackupOrigin origin = new BackupOrigin();

    @Option(
            names = {"--retention", "--keep"},
            paramLabel = "DURATION",
            converter = Length.class,
            description = "After the backup, delete older backups and changes that are not needed to restore to any"
                    + " time within this period, for example 7d or 12h (default: delete nothing).")
    private @Nullable Duration keep;

    private long reportedNanos = System.nanoTime();

    @Override
    public Integer call() throws IOException {
        quiet();
        Archive archive = place.archive();
        Origin node = origin.origin();
        Backup backup = BackupRun.run(node, archive, this::report);
        println("backup " + backup.id() + ": the state as of " + backup.recoveryPoint() + ", "
                + Length.size(backup.bytes()));
        if (backup.users() == null) {
            println("warning: the backup has no users, because this account lacks +acl|list");
        }
        int gone = keep == null ? 0 : new Retention(archive, Instant.now().minus(keep)).prune(node.owner());
        if (gone > 0) {
            println("deleted " + (gone == 1 ? "1 old backup" : gone + " old backups"));
        }
        return 0;
    }

    private void report(long bytes) {
        if (System.nanoTime() - reportedNanos > REPORT_NANOS) {
            reportedNanos = System.nanoTime();
            println("  " + Length.size(bytes));
        }
    }
}
