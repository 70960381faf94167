package dev.balsa.node.engine;

import dev.balsa.node.engine.value.LeafWalk;
import dev.balsa.node.engine.value.SlotTable;

/** A table detached from its database, whose blobs are freed leaf by leaf. Owned by the engine thread. */
final class DroppedTable implements Dropped {
    private final Keyspace keyspace;
    private final SlotTable table;
    private final LeafWalk rest;

    DroppedTable(Keyspace keyspace, SlotTable table) {
        this.keyspace = keyspace;
        this.table = table;
        rest = new LeafWalk(table);
    }

    @Override
    public boolean isEmpty() {
        return rest.isDone();
    }

    @Override
    public long bytes() {
        return table.usedBytes();
    }

    /** Frees the blobs of at least one leaf; large values among them are queued to be freed later. */
    @Override
    public int free(int limit) {
        return rest.next(limit, keyspace::freeDropped);
    }
}
