package dev.balsa.node.engine.rdb;

import java.util.function.Consumer;

/**
 * What a file is written with. Immutable.
 *
 * @param createdSeconds time of creation since 1970, for the field {@code ctime}: the engine has no clock
 * @param usedBytes for the field {@code used-mem}
 * @param fields further AUX fields
 * @param compress whether strings of more than 20 bytes are compressed by LZF where that makes them smaller. Off: it
 *     multiplies the CPU time of a save
 * @param progress told about once per MiB; a {@link Throttle} slows the writer down
 * @param lost receives, for each value, the name of what the dialect cannot represent
 */
public record RdbSaveOptions(
        long createdSeconds,
        long usedBytes,
        AuxFields fields,
        boolean compress,
        RdbProgress progress,
        RdbDialect dialect,
        Consumer<String> lost) {
    /** A file that holds everything. */
    public RdbSaveOptions(long createdSeconds, long usedBytes, AuxFields fields, boolean compress,
            RdbProgress progress) {
        this(createdSeconds, usedBytes, fields, compress, progress, RdbDialect.REDIS_8_8, _ -> {});
    }

    /** No fields of our own, no compression, full speed. */
    public static RdbSaveOptions plain(long createdSeconds, long usedBytes) {
        return new RdbSaveOptions(createdSeconds, usedBytes, AuxFields.NONE, false, RdbProgress.NONE);
    }

    public RdbSaveOptions withFields(AuxFields fields) {
        return new RdbSaveOptions(createdSeconds, usedBytes, fields, compress, progress, dialect, lost);
    }

    public RdbSaveOptions withCompression() {
        return new RdbSaveOptions(createdSeconds, usedBytes, fields, true, progress, dialect, lost);
    }

    public RdbSaveOptions withProgress(RdbProgress progress) {
        return new RdbSaveOptions(createdSeconds, usedBytes, fields, compress, progress, dialect, lost);
    }

    public RdbSaveOptions withDialect(RdbDialect dialect, Consumer<String> lost) {
        return new RdbSaveOptions(createdSeconds, usedBytes, fields, compress, progress, dialect, lost);
    }
}
