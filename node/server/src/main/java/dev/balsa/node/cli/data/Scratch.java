package dev.balsa.node.cli.data;

import dev.balsa.node.files.Directories;
import dev.balsa.proxy.config.UserError;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** A directory that is gone in the end, with all that is in it. */
record Scratch(Path directory) implements AutoCloseable {
    static Scratch in(Path spool) throws IOException {
        if (!Files.isDirectory(spool) || !Files.isWritable(spool)) {
            throw new UserError(spool + " is no directory to write to: name another one with --spool");
        }
        return new Scratch(Files.createTempDirectory(spool, "balsa-"));
    }

    @Override
    public void close() throws IOException {
        Directories.remove(directory);
    }
}
