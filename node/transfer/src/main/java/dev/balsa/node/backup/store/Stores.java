package dev.balsa.node.backup.store;

import dev.balsa.proto.error.UserError;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Creates the store for a destination. Stateless. */
public final class Stores {
    private Stores() {}

    /** Returns why a destination is not valid, or null. */
    public static @Nullable String problem(String place) {
        return place.matches("(?is)(?!s3:)[a-z][a-z0-9+.-]*://.*")
                ? "'" + place.replaceFirst("://.*", "://")
                        + "' is not supported: use a directory or s3://bucket/name, with AWS_ENDPOINT_URL for other"
                        + " providers"
                : null;
    }

    /**
     * @param place a directory, or {@code s3://bucket/name}
     * @param keyFile the files with the current and earlier keys, separated by colons; empty for no encryption
     */
    public static Store at(String place, String keyFile) {
        String problem = problem(place);
        if (problem != null) {
            throw new UserError(problem);
        }
        try {
            Store store = place.regionMatches(true, 0, "s3:", 0, 3)
                    ? S3Store.of(place, System.getenv())
                    : new FolderStore(Path.of(place));
            return keyFile.isEmpty() ? store : EncryptedStore.of(store, keyFiles(keyFile));
        } catch (InvalidPathException e) {
            throw new UserError("'" + place + "' is not a valid directory name: " + e.getReason());
        }
    }

    /** The name of a single file may contain colons. */
    private static Path[] keyFiles(String list) {
        return (Files.exists(Path.of(list)) ? Stream.of(list) : Stream.of(list.split(":", -1)))
                .map(Path::of)
                .toArray(Path[]::new);
    }
}
