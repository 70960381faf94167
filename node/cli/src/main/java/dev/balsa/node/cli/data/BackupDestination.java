package dev.balsa.node.cli.data;

import dev.balsa.node.backup.Archive;
import dev.balsa.node.backup.store.Stores;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The options that specify the backup destination. */
final class BackupDestination {
    @Parameters(paramLabel = "DESTINATION", description = "Backup destination: a directory, or s3://BUCKET/NAME.")
    @SuppressWarnings("NullAway.Init")
    private String place;

    @Option(
            names = "--key-file",
            paramLabel = "FILE",
            description = "File with the key that encrypts the backups (default: no encryption). Earlier keys follow,"
                    + " as NEW:OLD.")
    private String keyFile = "";

    Archive archive() {
        return new Archive(Stores.at(place, keyFile));
    }
}
