package dev.balsa.raft.log;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.zip.CRC32C;

/**
 * The metadata of a log. Immutable. The file is replaced atomically (write a temporary file, sync, rename, sync the
 * directory), so it holds either the old state or the new one.
 *
 * @param logId random, the same in every file of the log
 * @param epoch increases with each metadata change; a watermark of another epoch is ignored
 * @param firstIndex entries before it are dead, even if they are still in a file
 * @param pending a truncation that was decided and may be unfinished; it is completed when the log is opened
 * @param pendingIndex with SUFFIX, the last index that is kept; unused with ALL
 * @param syncedIndex all entries up to it were on disk when this was written
 * @param journalled whether the log's tail may exist only in a {@link Journal}. Such a file has version 2, which
 *     releases without journals reject
 */
record LogMeta(
        long logId,
        long epoch,
        long firstIndex,
        Pending pending,
        long pendingIndex,
        long syncedIndex,
        boolean journalled) {
    static final String FILE = "meta";

    private static final String ASIDE = "meta.tmp";
    private static final int BYTES = 64;
    private static final long MAGIC = 0x4154454d534c4142L; // "BALSMETA" as bytes on disk
    private static final int VERSION = 1;
    private static final int VERSION_JOURNALLED = 2;

    /** The codes on disk are the ordinals: never reorder. */
    enum Pending {
        NONE,
        /** Entries after {@code pendingIndex} are dead. */
        SUFFIX,
        /** All entries are dead; the next one is {@code firstIndex}. */
        ALL
    }

    static LogMeta bootstrapped(long logId) {
        return new LogMeta(logId, 0, 1, Pending.NONE, 0, 0, false);
    }

    LogMeta withFirstIndex(long index, long synced) {
        return new LogMeta(logId, epoch + 1, index, pending, pendingIndex, synced, journalled);
    }

    /** Returns the metadata for a pending truncation after {@code lastIndexKept}. */
    LogMeta cuttingSuffix(long lastIndexKept, long synced) {
        long kept = Math.min(synced, lastIndexKept);
        return new LogMeta(logId, epoch + 1, firstIndex, Pending.SUFFIX, lastIndexKept, kept, journalled);
    }

    /** Returns the metadata for a pending reset to an empty log whose next entry is {@code nextIndex}. */
    LogMeta cuttingAll(long nextIndex) {
        return new LogMeta(logId, epoch + 1, nextIndex, Pending.ALL, 0, nextIndex - 1, journalled);
    }

    /** Returns the metadata after the pending truncation is complete and durable. */
    LogMeta cut() {
        return new LogMeta(logId, epoch + 1, firstIndex, Pending.NONE, 0, syncedIndex, journalled);
    }

    LogMeta withJournal(boolean on, long synced) {
        return new LogMeta(logId, epoch + 1, firstIndex, pending, pendingIndex, synced, on);
    }

    /** Writes the new state to the temporary file and renames it into place. */
    void write(LogFiles files) throws IOException {
        writeAside(files);
        takeOver(files);
    }

    /** Writes and syncs the temporary file. The old state is untouched, so a failure changes nothing. */
    void writeAside(LogFiles files) throws IOException {
        ByteBuffer buffer = ByteBuffer.allocateDirect(BYTES).order(ByteOrder.LITTLE_ENDIAN);
        buffer.putLong(0, MAGIC).putInt(8, journalled ? VERSION_JOURNALLED : VERSION);
        buffer.putLong(16, logId).putLong(24, epoch).putLong(32, firstIndex);
        buffer.putInt(40, pending.ordinal()).putLong(48, pendingIndex).putLong(56, syncedIndex);
        buffer.putInt(12, checksum(buffer));
        buffer.clear();
        try (LogFile file = files.open(ASIDE)) {
            file.write(buffer, 0);
            file.force();
        }
    }

    /** Renames the temporary file into place. After a failure, either state may be the current one. */
    static void takeOver(LogFiles files) throws IOException {
        files.rename(ASIDE, FILE);
        files.syncDirectory();
        try (LogFile next = files.open(ASIDE)) {
            // Allocate the block for the next change: a full disk must not block the truncation that would free space.
            next.extend(BYTES);
        } catch (IOException e) {
            // The next change then allocates it.
        }
    }

    static LogMeta read(LogFiles files) throws IOException {
        ByteBuffer buffer = ByteBuffer.allocateDirect(BYTES).order(ByteOrder.LITTLE_ENDIAN);
        try (LogFile file = files.openForReading(FILE)) {
            file.read(buffer, 0);
        }
        String path = files.path(FILE);
        int pending = buffer.getInt(40);
        if (buffer.hasRemaining()
                || buffer.getLong(0) != MAGIC
                || buffer.getInt(12) != checksum(buffer)
                || pending < 0
                || pending >= Pending.values().length) {
            throw new LogDamagedException(path, 0, -1, "invalid log metadata: wrong magic number or checksum");
        }
        int version = buffer.getInt(8);
        if (version != VERSION && version != VERSION_JOURNALLED) {
            throw new IOException(path + " has format " + version + ", this release reads up to " + VERSION_JOURNALLED);
        }
        return new LogMeta(
                buffer.getLong(16),
                buffer.getLong(24),
                buffer.getLong(32),
                Pending.values()[pending],
                buffer.getLong(48),
                buffer.getLong(56),
                version == VERSION_JOURNALLED);
    }

    private static int checksum(ByteBuffer buffer) {
        CRC32C crc = new CRC32C();
        RecordFormat.update(crc, buffer, 0, 12);
        RecordFormat.update(crc, buffer, 16, BYTES);
        return (int) crc.getValue();
    }
}
