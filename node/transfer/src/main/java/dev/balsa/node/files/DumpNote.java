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
 * Distinguishes a {@code dump.rdb} that this node wrote, or imported at its first start, from one that was placed there
 * later. The file {@code dump-note} next to it has one line per known dump: the length, the modification time, and the
 * last bytes, which are the RDB checksum. Stateless.
 */
public final class DumpNote {
    private static final String NAME = "dump-note";
    private static final int END_BYTES = 8;

    private DumpNote() {}

    /** Replaces the list of known dumps with these files, omitting those that do not exist. */
    public static void know(List<Path> files) throws IOException {
        List<String> lines = new ArrayList<>();
        for (Path file : files) {
            if (Files.exists(file)) {
                lines.add(mark(file));
            }
        }
        WholeFile.write(files.getFirst().resolveSibling(NAME), lines);
    }

    /** Returns whether {@code file} is a known dump or does not exist. */
    public static boolean isKnown(Path file) throws IOException {
        if (Files.isRegularFile(file) && !Files.isReadable(file)) {
            return false;
        }
        Path note = file.resolveSibling(NAME);
        try {
            return !Files.isRegularFile(file)
                    || (Files.exists(note)
                            ? Files.readAllLines(note, StandardCharsets.ISO_8859_1)
                                    .contains(mark(file))
                            : isOlderThanData(file));
        } catch (NoSuchFileException e) {
            return true;
        }
    }

    /** An older release wrote no note, and imported a dump that predates the creation of group 0. */
    private static boolean isOlderThanData(Path file) throws IOException {
        Path identity = file.resolveSibling("g0").resolve("identity");
        return Files.exists(identity) && changed(file).compareTo(changed(identity)) <= 0;
    }

    /** Returns the inode change time, because a copy can preserve the modification time. */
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
