package dev.balsa.node.aof;

import java.io.IOException;
import java.nio.file.Path;

/** Thrown when an append-only file cannot be read to its end. The message names the file and the byte offset. */
final class AofException extends IOException {
    private static final long serialVersionUID = 1;

    AofException(Path file, long offset, String problem) {
        super(file + ", byte " + offset + ": " + problem);
    }
}
