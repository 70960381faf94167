package dev.balsa.node.cli.data;

import dev.balsa.node.files.Directories;
import dev.balsa.proto.error.UserError;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** A temporary directory, which is deleted recursively on close. */
record Scratch(Path directory) implements AutoCloseable {
    static Scratch in(Path spool) throws IOException {
        requireWritable(spool);
        return new Scratch(Files.createTempDirectory(spool, "balsa-"));
    }

    static void requireWritable(Path spool) {
        if (!Files.isDirectory(spool) || !Files.isWritable(spool)) {
            throw new UserError(spool + " is not a writable directory: choose a different one with --spool");
        }
    }

    @Override
    public void close() throws IOException {
        Directories.remove(directory);
    }
}
