package dev.balsa.node.replica.keystats;

import dev.balsa.node.engine.Database;
import dev.balsa.node.engine.Keyspace;

/**
 * Keys and values lie outside the Java heap, but the tables that find them lie in it, and a process whose heap is full
 * ends. So their share of the heap is a limit beside {@code maxmemory}. Stateless.
 */
public final class HeapShare {
    private static final long HEAP_BYTES = Runtime.getRuntime().maxMemory();
    /** What a node needs without any key. */
    private static final long OWN_BYTES = Math.min(48 << 20, HEAP_BYTES / 3 * 2);

    /** The rest is for requests, replies, scripts and the collector. */
    public static final long MAX_BYTES = (HEAP_BYTES - OWN_BYTES) / 10 * 7;

    /** What a write is answered that finds it used up. */
    public static final String USED_UP = "OOM command not allowed when the tables of keys fill the Java heap:"
            + " delete keys, or start the nodes with a larger -Xmx in BALSA_JAVA_OPTS";

    /** In a table that has just grown. */
    private static final int KEY_BYTES = 13;
    private static final int DEADLINE_BYTES = 18;

    private HeapShare() {}

    /** By the number of keys, so that each one that goes makes room: tables shrink only when most of them have. */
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
