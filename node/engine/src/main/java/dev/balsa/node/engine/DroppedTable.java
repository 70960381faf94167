package dev.balsa.node.engine;

import dev.balsa.node.engine.value.ExtendibleTable;
import org.jspecify.annotations.Nullable;

/** The key table and the TTL index of an emptied database, which are freed leaf by leaf. Owned by the engine thread. */
final class DroppedTable implements Dropped {
    private final Keyspace keyspace;
    private final SlotTable table;
    private final @Nullable ExpiryIndex expiry;
    private final ByteCount count;
    private int slot;
    private long position;
    private int work;

    DroppedTable(Keyspace keyspace, SlotTable table, @Nullable ExpiryIndex expiry, ByteCount count) {
        this.keyspace = keyspace;
        this.table = table;
        this.expiry = expiry;
        this.count = count;
    }

    @Override
    public boolean isEmpty() {
        return slot == KeyHash.SLOTS;
    }

    @Override
    public long bytes() {
        return SlotTable.ROOTS_BYTES;
    }

    /** Large values are queued to be freed later. */
    @Override
    public int free(int limit) {
        work = expiry == null ? 0 : expiry.free(limit);
        for (; work < limit && !isEmpty(); work++) {
            position = table.root(slot) == 0 ? ExtendibleTable.END : table.freeLeaf(slot, position, this::freeKey);
            if (position == ExtendibleTable.END) {
                position = 0;
                slot++;
            }
        }
        return work;
    }

    private void freeKey(long ref) {
        keyspace.freeDropped(ref, count);
        work++;
    }
}
