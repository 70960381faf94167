package dev.balsa.node.replica.keystats;

import dev.balsa.node.engine.Database;
import dev.balsa.node.engine.Keyspace;

/**
 * Keys and values are stored off-heap, but their hash tables are on the Java heap, and a full heap terminates the
 * process. The tables' share of the heap is therefore a second limit, in addition to {@code maxmemory}. Stateless.
 */
public final class HeapShare {
    private static final long HEAP_BYTES = Runtime.getRuntime().maxMemory();
    /** The heap that a node needs without any keys. */
    private static final long OWN_BYTES = Math.min(48 << 20, HEAP_BYTES / 3 * 2);

    /** The remainder is for requests, replies, scripts and the garbage collector. */
    public static final long MAX_BYTES = (HEAP_BYTES - OWN_BYTES) / 10 * 7;

    /** The error for a write when the share is exhausted. */
    public static final String USED_UP = "OOM command not allowed when the key tables fill the Java heap:"
            + " delete keys, or start the nodes with a larger -Xmx in BALSA_JAVA_OPTS";

    /** The bytes per key in a table that has just grown. */
    private static final int KEY_BYTES = 13;
    private static final int DEADLINE_BYTES = 13;

    private HeapShare() {}

    /** Estimates by key count, so that each deletion frees capacity; tables shrink only after most keys are gone. */
    public static long neededBy(Keyspace keyspace) {
        long bytes = keyspace.space().heapBytes();
        for (int i = 0; i < keyspace.databases(); i++) {
            Database database = keyspace.database(i);
            bytes += KEY_BYTES * database.size()
                    + DEADLINE_BYTES * (database.sizeWithExpiry() + database.sizeWithFieldExpiry());
        }
        return bytes;
    }
}
