package dev.balsa.node.testkit;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;

/** Data directories written by earlier releases. Stateless. */
public final class ReleasedDirectory {
    private static final int CHUNK_BYTES = 1 << 16;

    private ReleasedDirectory() {}

    /** Unpacks a directory of the first release's {@code balsa server}, killed after a snapshot and further writes. */
    public static Path oneGroup(Path into) throws IOException {
        return unpack("/released/one-group.zip", into);
    }

    /** Like {@link #oneGroup}, for the release of cluster version 2 (76dff068), 3 (90ed52e9) or 4 (eaa30c82). */
    public static Path atVersion(int version, Path into) throws IOException {
        return unpack("/released/version-" + version + ".zip", into);
    }

    /**
     * Unpacks a standalone server at cluster version 4 (eaa30c82), in which ACL commands have given the users
     * {@code default} and {@code app} the password {@code current}, limited {@code app} to GET, deleted a configured
     * user and added {@code added} with the password {@code a}.
     */
    public static Path withOverriddenUsers(Path into) throws IOException {
        return unpack("/released/overridden-users.zip", into);
    }

    /** Unpacks the directory of the first node of {@code balsa up --groups 3}, stopped cleanly. */
    public static Path threeGroups(Path into) throws IOException {
        return unpack("/released/three-groups.zip", into);
    }

    /** Unpacks one destination of {@code balsa backup now} for each cluster version, into directories 2 and 3. */
    public static Path backups(Path into) throws IOException {
        return unpack("/released/backups.zip", into);
    }

    private static Path unpack(String resource, Path into) throws IOException {
        try (InputStream file = ReleasedDirectory.class.getResourceAsStream(resource)) {
            if (file == null) {
                throw new FileNotFoundException(resource);
            }
            ZipInputStream zip = new ZipInputStream(file);
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                Path target = into.resolve(entry.getName());
                Files.createDirectories(target.getParent());
                copy(zip, target);
            }
        }
        return into;
    }

    /** Writes a sparse file, because a log ends with 32 MiB of zeros. */
    private static void copy(InputStream from, Path to) throws IOException {
        byte[] zeros = new byte[CHUNK_BYTES];
        try (RandomAccessFile file = new RandomAccessFile(to.toFile(), "rw")) {
            for (byte[] chunk = from.readNBytes(CHUNK_BYTES); chunk.length > 0; chunk = from.readNBytes(CHUNK_BYTES)) {
                long end = file.getFilePointer() + chunk.length;
                if (!Arrays.equals(chunk, 0, chunk.length, zeros, 0, chunk.length)) {
                    file.write(chunk);
                }
                file.setLength(end);
                file.seek(end);
            }
        }
    }
}
