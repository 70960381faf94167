package dev.balsa.node.replica.keystats;

import dev.balsa.proxy.backend.HeapLimits;

/**
 * Streams, long lists, indexes and large module values have metadata on the Java heap, and a full heap terminates the
 * process. {@link HeapLimits#LASTING_BYTES} is therefore a second limit, in addition to {@code maxmemory}. Stateless.
 */
public final class HeapShare {
    /** The error for a write when the share is exhausted. */
    public static final String USED_UP = "OOM command not allowed when the metadata of values, scripts and the state"
            + " of clients fill the Java heap: delete keys, or start the nodes with a larger -Xmx in BALSA_JAVA_OPTS";

    private HeapShare() {}
}
