package dev.balsa.node.cli.data;

import dev.balsa.node.aof.Staging;
import dev.balsa.node.backup.Archive;
import dev.balsa.node.backup.Restoration;
import dev.balsa.node.cli.parts.Subcommand;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code balsa backup verify}. */
@Command(
        name = "verify",
        description = "Verify a backup by reading it as a restore would. The exit status is 1 if anything is missing.")
final class BackupVerifyCommand extends Subcommand implements Callable<Integer> {
    @Mixin
    private final BackupDestination place = new BackupDestination();

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "ID",
            description = "Id of the backup to verify (default: the newest recovery point).")
    private String id = "";

    @Option(
            names = "--spool",
            defaultValue = "${sys:java.io.tmpdir}",
            paramLabel = "DIR",
            description = "Directory for temporary files; needs as much space as the data set (default:"
                    + " ${DEFAULT-VALUE}).")
    @SuppressWarnings("NullAway.Init")
    private Path spool;

    @Option(
            names = "--max-age",
            paramLabel = "DURATION",
            converter = Length.class,
            description = "Also fail if the recovery point is older than this, for example 30m or 12h.")
    private @Nullable Duration ageMax;

    @Override
    public Integer call() throws IOException {
        quiet();
        Archive archive = place.archive();
        try (Fetched fetched =
                        Fetched.of(archive, new Restoration.RestoreTarget(id, Instant.MAX, ""), spool, this::println);
                Staging staging = fetched.load()) {
            fetched.requireComplete();
            if (ageMax != null && fetched.recoveryPoint().plus(ageMax).isBefore(Instant.now())) {
                throw new IOException(
                        "the state as of " + fetched.recoveryPoint() + " is intact, but older than --max-age");
            }
            println("backup verified: " + (staging.keys() == 1 ? "1 key" : staging.keys() + " keys") + " as of "
                    + fetched.recoveryPoint());
        }
        return 0;
    }
}
