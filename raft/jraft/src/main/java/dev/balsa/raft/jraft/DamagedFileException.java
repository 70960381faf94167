package dev.balsa.raft.jraft;

import java.io.IOException;
import java.nio.file.Path;

/** Thrown when a file is corrupt. The message names the file and the offset. */
public final class DamagedFileException extends IOException {
    private static final long serialVersionUID = 1;

    DamagedFileException(Path file, long offset, String reason) {
        super(file + " is damaged at offset " + offset + ": " + reason);
    }
}
