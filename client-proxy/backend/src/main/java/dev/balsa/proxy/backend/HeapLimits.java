package dev.balsa.proxy.backend;

/** The shares of this process's heap. Stateless. */
public final class HeapLimits {
    private static final long HEAP_BYTES = Runtime.getRuntime().maxMemory();

    /** The heap without what an idle node needs. */
    public static final long AVAILABLE_BYTES = HEAP_BYTES - Math.min(48 << 20, HEAP_BYTES / 3 * 2);
    /**
     * For the metadata of values, stored scripts and the state of clients together. The remainder is for requests,
     * replies, running scripts and the garbage collector.
     */
    public static final long LASTING_BYTES = AVAILABLE_BYTES / 10 * 7;
    /** For a temporary structure. A command may have several, and copies of them. */
    public static final long WORKING_BYTES = Math.min(HEAP_BYTES / 8, AVAILABLE_BYTES / 5);
    /** For a reply that cannot be streamed. While an array grows, the old and the new one coexist. */
    public static final long REPLY_BYTES = AVAILABLE_BYTES / 4;
    /** A reply that can be streamed leaves the heap at this size. */
    public static final int STREAMED_FROM_BYTES = (int) Math.min(32 << 20, HEAP_BYTES / 32);

    /** The arguments of a client's command. Some commands create an object for each. */
    public static final int ARGUMENTS_MAX = Math.clamp(HEAP_BYTES / 512, 1 << 16, 1 << 28);

    /** A full heap ends the process, so {@link #LASTING_BYTES} limits writes in addition to {@code maxmemory}. */
    public static final String LASTING_USED_UP = "OOM command not allowed when the metadata of values, scripts and"
            + " the state of clients fill the Java heap: delete keys, or start the nodes with a larger -Xmx in"
            + " BALSA_JAVA_OPTS";

    public static final String REPLY_TOO_LONG =
            "ERR the reply is too long for the available memory: request the data in parts";

    private HeapLimits() {}
}
