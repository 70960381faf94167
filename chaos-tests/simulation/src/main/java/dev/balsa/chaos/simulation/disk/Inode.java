package dev.balsa.chaos.simulation.disk;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import java.util.SortedMap;
import java.util.TreeMap;

/** What the disk holds of a file or a directory: its state at the last sync. */
abstract sealed class Inode {
    /** The number of the last sync that has completed. Concurrent syncs may complete in any order. */
    long syncNumber;

    static final class File extends Inode {
        byte[] content = {};
        /** An earlier content. Reusing it saves most of the allocation of a run. */
        private byte[] spare = {};

        /** Reads the present content, and returns the action that makes it the synced one. */
        Runnable read(Path path) throws IOException {
            try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "r")) {
                int length = Math.toIntExact(file.length());
                byte[] present = spare.length == length ? spare : new byte[length];
                spare = new byte[0];
                file.readFully(present);
                return () -> {
                    spare = content;
                    content = present;
                };
            }
        }
    }

    static final class Directory extends Inode {
        SortedMap<String, Inode> entries = new TreeMap<>();
    }
}
