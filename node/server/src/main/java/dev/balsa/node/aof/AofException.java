package dev.balsa.node.aof;

import java.io.IOException;
import java.nio.file.Path;

/** An appendonly file that cannot be read to its end. The message names file and byte. */
final class AofException extends IOException {
    private static final long serialVersionUID = 1;

    AofException(Path file, long offset, String problem) {
        super(file + ", byte " + offset + ": " + problem);
    }
}
