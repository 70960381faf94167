package dev.balsa.chaos.simulation.disk;

import java.util.SortedMap;
import java.util.TreeMap;

/** What the disk holds of a file or a directory: its state at the last sync. */
abstract sealed class Inode {
    /** The number of the last sync that has completed. Concurrent syncs may complete in any order. */
    long syncNumber;

    static final class File extends Inode {
        byte[] content = {};
    }

    static final class Directory extends Inode {
        SortedMap<String, Inode> entries = new TreeMap<>();
    }
}
