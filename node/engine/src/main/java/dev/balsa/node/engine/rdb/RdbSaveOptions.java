package dev.balsa.node.engine.rdb;

import dev.balsa.node.engine.module.ModuleType;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The options for writing a file. Immutable.
 *
 * @param createdSeconds the creation time in Unix seconds, for the field {@code ctime} (the engine has no clock)
 * @param usedBytes the value of the field {@code used-mem}
 * @param fields additional AUX fields
 * @param compress whether strings of more than 20 bytes are LZF-compressed if that makes them smaller. Off by default,
 *     because it multiplies the CPU time of a save
 * @param progress called about once per MiB; a {@link Throttle} slows the writer down
 * @param lacks returns the name of the feature that the reader lacks for a type, whose keys are then omitted, or null
 * @param lost receives, for each value, the name of the feature that the dialect cannot represent
 */
public record RdbSaveOptions(
        long createdSeconds,
        long usedBytes,
        AuxFields fields,
        boolean compress,
        RdbProgress progress,
        RdbDialect dialect,
        Function<ModuleType, @Nullable String> lacks,
        Consumer<String> lost) {
    /** Options for a file that omits nothing. */
    public RdbSaveOptions(
            long createdSeconds, long usedBytes, AuxFields fields, boolean compress, RdbProgress progress) {
        this(createdSeconds, usedBytes, fields, compress, progress, RdbDialect.BALSA, _ -> null, _ -> {});
    }

    /** No additional fields, no compression, no throttling. */
    public static RdbSaveOptions plain(long createdSeconds, long usedBytes) {
        return new RdbSaveOptions(createdSeconds, usedBytes, AuxFields.NONE, false, RdbProgress.NONE);
    }

    public RdbSaveOptions withFields(AuxFields fields) {
        return new RdbSaveOptions(createdSeconds, usedBytes, fields, compress, progress, dialect, lacks, lost);
    }

    public RdbSaveOptions withCompression() {
        return new RdbSaveOptions(createdSeconds, usedBytes, fields, true, progress, dialect, lacks, lost);
    }

    public RdbSaveOptions withProgress(RdbProgress progress) {
        return new RdbSaveOptions(createdSeconds, usedBytes, fields, compress, progress, dialect, lacks, lost);
    }

    public RdbSaveOptions withDialect(
            RdbDialect dialect, Function<ModuleType, @Nullable String> lacks, Consumer<String> lost) {
        return new RdbSaveOptions(createdSeconds, usedBytes, fields, compress, progress, dialect, lacks, lost);
    }
}
