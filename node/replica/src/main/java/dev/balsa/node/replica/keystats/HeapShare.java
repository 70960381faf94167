package dev.balsa.node.replica.keystats;

import dev.balsa.node.engine.Keyspace;

/**
 * Streams, long lists and large values of module types have metadata on the Java heap, and a full heap terminates the
 * process. Its share of the heap is therefore a second limit, in addition to {@code maxmemory}. Stateless.
 */
public final class HeapShare {
    private static final long HEAP_BYTES = Runtime.getRuntime().maxMemory();
    /** The heap that a node needs without any keys. */
    private static final long OWN_BYTES = Math.min(48 << 20, HEAP_BYTES / 3 * 2);

    /** The remainder is for requests, replies, scripts and the garbage collector. */
    public static final long MAX_BYTES = (HEAP_BYTES - OWN_BYTES) / 10 * 7;

    /** The error for a write when the share is exhausted. */
    public static final String USED_UP = "OOM command not allowed when the metadata of values fills the Java heap:"
            + " delete keys, or start the nodes with a larger -Xmx in BALSA_JAVA_OPTS";

    private HeapShare() {}

    public static long neededBy(Keyspace keyspace) {
        return keyspace.space().heapBytes();
    }
}
