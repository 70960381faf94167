package dev.balsa.node.aof;

import dev.balsa.node.engine.Database;
import dev.balsa.node.engine.Hashes;
import dev.balsa.node.engine.Keyspace;
import dev.balsa.node.engine.ValueType;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.slot.SlotRange;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Marks the end of a slot migration in a change stream: {@code PING balsa-arrived:1766239400123:0-5460}. No group
 * reports expirations in slots whose ownership is being transferred, so this marker represents all that were due by
 * then.
 *
 * @param millis log time of the group that serves the slots from here on
 */
public record SlotsArrived(long millis, List<SlotRange> slots) {
    private static final String PREFIX = "balsa-arrived:";

    /** Returns the argument of the PING. */
    public String text() {
        return PREFIX + millis + ":" + SlotsEmptied.text(slots);
    }

    static @Nullable SlotsArrived of(Args command) {
        if (command.count() != 2 || !command.is(0, "PING") || !command.text(1).startsWith(PREFIX)) {
            return null;
        }
        String[] parts = command.text(1).split(":", -1);
        return new SlotsArrived(Long.parseLong(parts[1]), SlotsEmptied.ranges(parts[2]));
    }

    /** Deletes the expired keys and hash fields of the slots. */
    void run(Keyspace keyspace) {
        for (int i = 0; i < keyspace.databases(); i++) {
            Database database = keyspace.database(i);
            if (database.sizeWithExpiry() + database.sizeWithFieldExpiry() > 0) {
                for (SlotRange range : slots) {
                    for (int slot = range.first(); slot <= range.last(); slot++) {
                        SlotsEmptied.keys(database, slot, Integer.MAX_VALUE).forEach(key -> expire(database, key));
                    }
                }
            }
        }
    }

    private void expire(Database database, byte[] key) {
        long ref = database.find(key, 0, key.length);
        long expiry = database.expireAtMillis(ref);
        if (expiry != 0 && expiry <= millis) {
            database.remove(key, 0, key.length);
        } else if (database.type(ref) == ValueType.HASH) {
            Hashes hashes = database.hashes();
            hashes.removeExpired(key, hashes.namesWithExpiry(ref), millis);
        }
    }
}
