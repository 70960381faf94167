package dev.balsa.node.cli.data;

import dev.balsa.node.backup.Archive;
import dev.balsa.node.backup.Stores;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Where backups lie. */
final class BackupDestination {
    @Parameters(paramLabel = "PLACE", description = "Where backups lie: a folder, or s3://BUCKET/NAME.")
    @SuppressWarnings("NullAway.Init")
    private String place;

    @Option(names = "--key-file", defaultValue = "", paramLabel = "FILE",
            description = "What they are sealed with (default: they are not).")
    @SuppressWarnings("NullAway.Init")
    private String keyFile;

    Archive archive() {
        return new Archive(Stores.at(place, keyFile));
    }
}
