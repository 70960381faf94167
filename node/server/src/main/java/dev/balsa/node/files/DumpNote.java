package dev.balsa.node.files;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;

/**
 * Tells the {@code dump.rdb} that this node wrote, or took over at its first start, from one that somebody has put
 * there since. The file {@code dump-note} beside it has a line for each: length, time of change, and the end, which is
 * the checksum of everything. Stateless.
 */
public final class DumpNote {
    private static final String NAME = "dump-note";
    private static final int END_BYTES = 8;

    private DumpNote() {}

    /** From now on these are known, and no others. Those that are not there are left out. */
    public static void know(List<Path> files) throws IOException {
        List<String> lines = new ArrayList<>();
        for (Path file : files) {
            if (Files.exists(file)) {
                lines.add(mark(file));
            }
        }
        WholeFile.write(files.getFirst().resolveSibling(NAME), lines);
    }

    /** Whether {@code file} is one that this node knows; also true when there is none. */
    public static boolean isKnown(Path file) throws IOException {
        if (Files.isRegularFile(file) && !Files.isReadable(file)) {
            return false;
        }
        Path note = file.resolveSibling(NAME);
        try {
            return !Files.isRegularFile(file) || (Files.exists(note)
                    ? Files.readAllLines(note, StandardCharsets.ISO_8859_1).contains(mark(file))
                    : isOlderThanData(file));
        } catch (NoSuchFileException e) {
            return true;
        }
    }

    /** An older version wrote no note, and took over what was there before the first group. */
    private static boolean isOlderThanData(Path file) throws IOException {
        Path founded = file.resolveSibling("g0").resolve("identity");
        return Files.exists(founded) && changed(file).compareTo(changed(founded)) <= 0;
    }

    /** When the file came here or was changed: a copy can bring its time of modification along. */
    private static FileTime changed(Path file) throws IOException {
        return (FileTime) Files.getAttribute(file, "unix:ctime");
    }

    private static String mark(Path file) throws IOException {
        byte[] end = new byte[END_BYTES];
        try (RandomAccessFile open = new RandomAccessFile(file.toFile(), "r")) {
            if (open.length() >= END_BYTES) {
                open.seek(open.length() - END_BYTES);
                open.readFully(end);
            }
            return open.length() + " " + Files.getLastModifiedTime(file).toMillis() + " "
                    + HexFormat.of().formatHex(end);
        }
    }
}
