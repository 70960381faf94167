package dev.balsa.node.command.call;

import dev.balsa.node.engine.Database;
import dev.balsa.node.engine.rdb.DumpPayload;
import dev.balsa.node.engine.rdb.HintedPayload;
import dev.balsa.proto.log.Feature;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Encodes and decodes the copies of values that logged commands make, as their cluster version requires. Stateless. */
public final class ValueCopies {
    private ValueCopies() {}

    /** Returns a copy that is the same on every replica, or null if it exceeds {@code most} bytes. */
    public static byte @Nullable [] encode(Call call, Database database, long ref, int most) {
        return write(call, database, ref, most, false);
    }

    /** As {@link #encodeWithStatistics(Call, Database, int, int)}, without a limit. */
    public static byte[] encodeWithStatistics(Call call, Database database, long ref) {
        return Objects.requireNonNull(encodeWithStatistics(call, database, ref, Integer.MAX_VALUE));
    }

    /** As {@link #encode}, with this replica's access statistics. The bytes must not enter the replicated state. */
    public static byte @Nullable [] encodeWithStatistics(Call call, Database database, long ref, int most) {
        return write(call, database, ref, most, true);
    }

    private static byte @Nullable [] write(Call call, Database database, long ref, int most, boolean withStatistics) {
        return call.supports(Feature.LOSSLESS_COPIES)
                ? HintedPayload.copy(database, ref, most, withStatistics)
                : DumpPayload.dump(database, ref, most);
    }

    /** Stores a copy or any other DUMP payload under a key; see {@link DumpPayload#restore}. */
    public static DumpPayload.Restored restore(
            Call call, byte[] payload, int offset, int length, Database database, byte[] key, long deadlineMillis) {
        return call.supports(Feature.LOSSLESS_COPIES)
                ? HintedPayload.restore(payload, offset, length, database, key, deadlineMillis)
                : DumpPayload.restore(payload, offset, length, database, key, deadlineMillis);
    }
}
