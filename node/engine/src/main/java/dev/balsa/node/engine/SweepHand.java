package dev.balsa.node.engine;

import dev.balsa.node.engine.memory.Slabs;
import dev.balsa.node.engine.value.TableCursor;

/**
 * A position that circles over all keys of a keyspace, including expired and hidden ones, in the order of a snapshot.
 * The data may change between batches. Owned by the engine thread.
 */
final class SweepHand {
    private static final int BATCH_KEYS = 128;

    private final Keyspace keyspace;
    private int database;
    private int slot;
    private long hash;

    // The current batch.
    private final long[] refs = new long[BATCH_KEYS];
    private final long[] hashes = new long[BATCH_KEYS];
    private final int[] slots = new int[BATCH_KEYS];
    private final int[] flags = new int[BATCH_KEYS];
    private int size;

    SweepHand(Keyspace keyspace) {
        this.keyspace = keyspace;
    }

    /** Moves to the next keys, which are all in one database. Returns false once at the end of each round. */
    boolean nextBatch() {
        size = 0;
        while (size == 0) {
            if (database == keyspace.databases()) {
                database = 0;
                return false;
            }
            SlotTable table = database().table;
            if (table == null || table.size() == 0 || slot == KeyHash.SLOTS) {
                database++;
                slot = 0;
                hash = 0;
            } else {
                fill(table);
            }
        }
        // A loop of its own lets the cache misses overlap.
        for (int i = 0; i < size; i++) {
            flags[i] = keyspace.blobs().flags(Slabs.offset(refs[i]));
        }
        return true;
    }

    private void fill(SlotTable table) {
        for (; slot < KeyHash.SLOTS; slot++, hash = 0) {
            if (table.root(slot) == 0) {
                continue;
            }
            for (TableCursor at = table.cursor(slot, hash); at.next(); ) {
                refs[size] = at.ref();
                hashes[size] = at.hash();
                slots[size++] = slot;
                if (size == BATCH_KEYS) {
                    stopAfter(size - 1);
                    return;
                }
            }
        }
    }

    /** Makes the next batch begin after a key of this one. */
    void stopAfter(int i) {
        slot = slots[i];
        hash = hashes[i] + 1;
    }

    Database database() {
        return keyspace.database(database);
    }

    int size() {
        return size;
    }

    long ref(int i) {
        return refs[i];
    }

    int slot(int i) {
        return slots[i];
    }

    boolean isCold(int i) {
        return Blobs.isCold(flags[i]);
    }
}
