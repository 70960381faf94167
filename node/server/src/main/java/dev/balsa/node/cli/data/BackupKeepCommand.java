package dev.balsa.node.cli.data;

import dev.balsa.node.backup.Archive;
import dev.balsa.node.backup.ContinuousBackup;
import dev.balsa.node.cli.parts.Subcommand;
import dev.balsa.proxy.config.UserError;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code balsa backup keep}: runs until it is ended. */
@Command(name = "keep", description = "Keeps a copy each so often, and every change behind it, until it is ended.")
final class BackupKeepCommand extends Subcommand implements Callable<Integer> {
    @Mixin
    @SuppressWarnings("NullAway.Init")
    private BackupDestination place;

    @Mixin
    @SuppressWarnings("NullAway.Init")
    private BackupOrigin origin;

    @Option(names = "--every", defaultValue = "6h", paramLabel = "TIME", converter = Length.class,
            description = "How often everything is copied (default ${DEFAULT-VALUE}).")
    @SuppressWarnings("NullAway.Init")
    private Duration every;

    @Option(names = {"--retention", "--for"}, paramLabel = "TIME", converter = Length.class,
            description = "How long moments are kept, as 7d (default: for ever).")
    private @Nullable Duration keep;

    @Option(names = "--spool", defaultValue = "${sys:java.io.tmpdir}", paramLabel = "DIR",
            description = "Where changes wait while PLACE takes none (default ${DEFAULT-VALUE}).")
    @SuppressWarnings("NullAway.Init")
    private Path spool;

    @Override
    public Integer call() throws IOException, InterruptedException {
        quiet();
        if (!Files.isDirectory(spool) || !Files.isWritable(spool)) {
            throw new UserError(spool + " is no directory to write to: name another one with --spool");
        }
        Archive archive = place.archive();
        new ContinuousBackup(origin.origin(), archive, new ContinuousBackup.Plan(every, keep, true, spool), this::say)
                .run();
        return 0;
    }
}
