package dev.balsa.node.engine.rdb;

import dev.balsa.node.engine.Database;
import dev.balsa.node.engine.ValueCodec;
import org.jspecify.annotations.Nullable;

/** Serializes values as {@link HintedPayload}s, which keep what a snapshot keeps. Stateless. */
public final class RdbCodec implements ValueCodec {
    @Override
    public byte @Nullable [] encode(Database database, long ref, int maxBytes) {
        byte[] payload = HintedPayload.copy(database, ref, maxBytes, false);
        return payload == null || payload.length > maxBytes ? null : payload;
    }

    @Override
    public boolean decode(byte[] encoded, int length, Database database, byte[] key, long deadlineMillis) {
        return HintedPayload.restore(encoded, 0, length, database, key, deadlineMillis) == DumpPayload.Restored.DONE;
    }
}
