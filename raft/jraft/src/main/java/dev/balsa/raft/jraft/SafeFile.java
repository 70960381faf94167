package dev.balsa.raft.jraft;

import dev.balsa.raft.log.DiskSync;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.zip.CRC32C;

/**
 * A small checksummed file that is replaced atomically: after a crash it has either the old or the new content.
 *
 * <pre>
 * magic 4 bytes | length of the content 4 | CRC32C of the content 4 | content
 * </pre>
 *
 * Stateless.
 */
final class SafeFile {
    private static final int HEADER_BYTES = 12;
    private static final int CONTENT_BYTES_MAX = 16 << 20;

    private SafeFile() {}

    /** Writes a temporary file, fsyncs it, renames it into place, fsyncs the directory. */
    static void write(Path file, int magic, byte[] content) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(HEADER_BYTES + content.length);
        bytes.putInt(magic)
                .putInt(content.length)
                .putInt(crc(content))
                .put(content)
                .flip();
        Path temporary = temporary(file);
        // Not a channel: an interrupt would close it and hide whether the fsync has failed.
        try (RandomAccessFile out = new RandomAccessFile(temporary.toFile(), "rw")) {
            // Not truncated first, because the file may hold the last free block of the disk.
            out.write(bytes.array(), 0, bytes.limit());
            out.setLength(bytes.limit());
            out.getFD().sync();
        }
        Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        DiskSync.directory(temporary.resolveSibling("."));
    }

    private static Path temporary(Path file) {
        return file.resolveSibling(file.getFileName() + ".tmp");
    }

    /** Allocates the block that the next short {@link #write} needs, so that it succeeds on a full disk. */
    static void reserveSpace(Path file) {
        try (RandomAccessFile out = new RandomAccessFile(temporary(file).toFile(), "rw")) {
            out.write(0);
        } catch (IOException _) {
            // The next write then allocates its own space, and reports an error if there is none.
        }
    }

    /**
     * Like {@link #read}, but also syncs the directory, for content that other replicas will rely on. If a process was
     * killed, or its disk failed, before it synced the directory, the file is visible but would vanish in a power
     * failure.
     */
    static byte[] readToKeep(Path file, int magic) throws IOException {
        byte[] content = read(file, magic);
        DiskSync.directory(file.resolveSibling("."));
        return content;
    }

    /** @throws DamagedFileException with the reason if the content is not what was written */
    static byte[] read(Path file, int magic) throws IOException {
        long size = Files.size(file);
        if (size < HEADER_BYTES || size > HEADER_BYTES + CONTENT_BYTES_MAX) {
            throw new DamagedFileException(file, 0, "its size is " + size + " bytes");
        }
        ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(file));
        if (bytes.getInt() != magic) {
            throw new DamagedFileException(file, 0, "it does not begin with the expected magic number");
        }
        int length = bytes.getInt();
        int crc = bytes.getInt();
        if (length != bytes.remaining()) {
            throw new DamagedFileException(file, 4, "it holds " + bytes.remaining() + " of " + length + " bytes");
        }
        byte[] content = new byte[length];
        bytes.get(content);
        if (crc(content) != crc) {
            throw new DamagedFileException(file, HEADER_BYTES, "its checksum is wrong");
        }
        return content;
    }

    private static int crc(byte[] content) {
        CRC32C crc = new CRC32C();
        crc.update(content);
        return (int) crc.getValue();
    }
}
