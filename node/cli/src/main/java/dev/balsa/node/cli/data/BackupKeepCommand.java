package dev.balsa.node.cli.data;

import dev.balsa.node.backup.Archive;
import dev.balsa.node.backup.ContinuousBackup;
import dev.balsa.node.backup.origin.BufferSpace;
import dev.balsa.node.backup.origin.NodeOrigin;
import dev.balsa.node.cli.parts.Subcommand;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code balsa backup keep}: continuous backup until the process is stopped. */
@Command(
        name = "keep",
        description = "Back up continuously until stopped: take a full backup at intervals, and archive every change in"
                + " between.")
final class BackupKeepCommand extends Subcommand implements Callable<Integer> {
    @Mixin
    private final BackupDestination place = new BackupDestination();

    @Mixin
    private final BackupOrigin origin = new BackupOrigin();

    @Option(
            names = "--every",
            defaultValue = "6h",
            paramLabel = "DURATION",
            converter = Length.class,
            description = "Interval between full backups, for example 30m, 12h or 7d (default: ${DEFAULT-VALUE}).")
    @SuppressWarnings("NullAway.Init")
    private Duration every;

    @Option(
            names = {"--retention", "--for"},
            paramLabel = "DURATION",
            converter = Length.class,
            description = "Delete backups and changes that are not needed to restore to any time within this period,"
                    + " for example 7d. The newest backup is always kept (default: delete nothing).")
    private @Nullable Duration keep;

    @Option(
            names = "--spool",
            defaultValue = "${sys:java.io.tmpdir}",
            paramLabel = "DIR",
            description = "Directory that buffers changes while the destination is unavailable, in up to a quarter of"
                    + " its free space (default: ${DEFAULT-VALUE}).")
    @SuppressWarnings("NullAway.Init")
    private Path spool;

    @Override
    public Integer call() throws IOException, InterruptedException {
        quiet();
        Scratch.requireWritable(spool);
        Archive archive = place.archive();
        try (Scratch scratch = Scratch.in(spool);
                BufferSpace space = BufferSpace.open(scratch.directory().resolve("changes"), 0);
                NodeOrigin node = origin.originEvenIfDown(space, this::println)) {
            space.limit(Long.MAX_VALUE);
            ContinuousBackup backup = new ContinuousBackup(
                    node,
                    archive,
                    new ContinuousBackup.Plan(every, keep, true),
                    ContinuousBackup.Environment.of(this::println, this::println));
            backup.checkDestination();
            backup.run();
        }
        return 0;
    }
}
