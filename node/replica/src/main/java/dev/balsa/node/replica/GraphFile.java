package dev.balsa.node.replica;

import static java.nio.file.StandardOpenOption.APPEND;

import java.io.EOFException;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/*
 *     file:     record of (version | log time)     a record for each chunk
 *     record:   length | CRC-32C | bytes
 */

/**
 * The file with a replica's copy of its HNSW graphs. It is only a cache, so it is never synced. The methods block.
 *
 * @param reserveBytes the free space of the disk that it must not use
 */
public record GraphFile(Path path, long reserveBytes) {
    private static final int VERSION = 1;
    private static final int PREFIX_BYTES = 2 * Integer.BYTES;
    private static final int HEADER_BYTES = Integer.BYTES + Long.BYTES;
    private static final int RECORD_MAX_BYTES = 16 << 20;

    /** The position of the first chunk. */
    static final long START = PREFIX_BYTES + HEADER_BYTES;

    /** Returns the position of the chunk after one. */
    static long after(long position, byte[] chunk) {
        return position + PREFIX_BYTES + chunk.length;
    }

    /** Returns the log time at which the copy began, or null if there is no copy in a known format. */
    @Nullable
    Long logMillis() throws IOException {
        byte[] header = Files.exists(path) ? read(0) : null;
        return header == null || ByteBuffer.wrap(header).getInt() != VERSION
                ? null
                : ByteBuffer.wrap(header).getLong(Integer.BYTES);
    }

    /** Returns null at the end, and at a record that a power failure has cut off. Deletes a damaged file. */
    byte @Nullable [] read(long position) throws IOException {
        try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "r")) {
            file.seek(position);
            int length = file.readInt();
            int checksum = file.readInt();
            byte[] bytes = new byte[length < 0 || length > RECORD_MAX_BYTES ? 0 : length];
            file.readFully(bytes);
            if (bytes.length > 0 && checksum == checksum(bytes)) {
                return bytes;
            }
        } catch (EOFException _) {
            return null;
        }
        Files.delete(path);
        throw new IOException(path + " is damaged at offset " + position + ", so the graphs are built again");
    }

    private Path draft() {
        return path.resolveSibling(path.getFileName() + ".tmp");
    }

    /** Begins a new copy, which replaces the file at {@link #commit}. */
    void begin(long logMillis) throws IOException {
        Files.write(draft(), new byte[0]);
        append(ByteBuffer.allocate(HEADER_BYTES)
                .putInt(VERSION)
                .putLong(logMillis)
                .array());
    }

    /** Deletes the new copy if it fails. */
    void append(byte[] bytes) throws IOException {
        ByteBuffer record = ByteBuffer.allocate(PREFIX_BYTES + bytes.length);
        record.putInt(bytes.length).putInt(checksum(bytes)).put(bytes);
        try {
            if (draft().toFile().getUsableSpace() - record.capacity() < reserveBytes) {
                throw new IOException("not enough free space for " + path + " in addition to disk-reserve-bytes");
            }
            Files.write(draft(), record.array(), APPEND);
        } catch (IOException e) {
            Files.deleteIfExists(draft());
            throw e;
        }
    }

    void commit() throws IOException {
        Files.move(draft(), path, StandardCopyOption.ATOMIC_MOVE);
    }

    private static int checksum(byte[] bytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes);
        return (int) crc.getValue();
    }
}
