package dev.balsa.node.backup;

import dev.balsa.node.cli.error.UserError;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;

/** Finds a store by what people call it. Functions. */
public final class Stores {
    private Stores() {}

    /**
     * @param place a folder, or {@code s3://bucket/name}
     * @param keyFile what its files are sealed with; empty: they are not
     */
    public static Store at(String place, String keyFile) {
        try {
            Store store = place.startsWith("s3:") ? S3Store.of(place, System.getenv())
                    : new FolderStore(Path.of(place));
            return keyFile.isEmpty() ? store : SealedStore.of(store, Path.of(keyFile));
        } catch (InvalidPathException e) {
            throw new UserError("'" + place + "' cannot be a folder's name: " + e.getReason());
        }
    }
}
