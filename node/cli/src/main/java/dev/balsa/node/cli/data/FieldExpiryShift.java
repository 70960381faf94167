package dev.balsa.node.cli.data;

import dev.balsa.node.engine.Database;
import dev.balsa.node.engine.EntryView;
import dev.balsa.node.engine.Hashes;
import dev.balsa.node.engine.Keyspace;
import dev.balsa.node.engine.ValueType;
import dev.balsa.node.engine.rdb.DumpPayload;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Postpones the expiry times of hash fields by the same amount as those of keys. Used by one thread. */
final class FieldExpiryShift implements AutoCloseable {
    private static final byte[] KEY = {'h'};
    private static final byte[] HPEXPIREAT = "HPEXPIREAT".getBytes(StandardCharsets.US_ASCII);
    private static final long ARENA_BYTES = 1L << 30;
    /** The latest expiry time that a field can have. */
    private static final long MILLIS_MAX = (1L << 46) - 1;

    private final long millis;
    private @Nullable Keyspace scratch;

    FieldExpiryShift(long millis) {
        this.millis = millis;
    }

    /** Returns the DUMP payload of a small value. */
    byte[] payload(EntryView entry) {
        byte[] payload = DumpPayload.dump(entry);
        if (millis == 0 || entry.type() != ValueType.HASH || !entry.hasFieldExpiry()) {
            return payload;
        }
        if (scratch == null) {
            scratch = new Keyspace(1, ARENA_BYTES);
            scratch.time(0, 0);
        }
        Database database = scratch.database(0);
        if (DumpPayload.restore(payload, 0, payload.length, database, KEY, 0) != DumpPayload.Restored.DONE) {
            throw new IllegalStateException("a hash cannot be read from its own payload");
        }
        Hashes hashes = database.hashes();
        long ref = database.find(KEY, 0, KEY.length);
        var names = hashes.namesWithExpiry(ref);
        hashes.open(KEY, 0, KEY.length, ref);
        for (byte[] name : names) {
            hashes.find(hashes.ref(), name, 0, name.length);
            hashes.setExpiry(name, 0, name.length, shifted(hashes.expireAt()));
        }
        payload = DumpPayload.dump(database, hashes.ref());
        database.remove(KEY, 0, KEY.length);
        scratch.reclaim(Integer.MAX_VALUE);
        return payload;
    }

    /** Returns one of the commands that build a large value. */
    byte[][] command(byte[][] words) {
        if (!Arrays.equals(words[0], HPEXPIREAT)) {
            return words;
        }
        byte[][] later = words.clone();
        later[2] = Long.toString(shifted(Long.parseLong(new String(words[2], StandardCharsets.US_ASCII))))
                .getBytes(StandardCharsets.US_ASCII);
        return later;
    }

    private long shifted(long expiryMillis) {
        return Math.min(MILLIS_MAX, expiryMillis + millis);
    }

    @Override
    public void close() {
        if (scratch != null) {
            scratch.close();
        }
    }
}
