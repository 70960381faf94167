package dev.balsa.node.state.metadata;

/**
 * The map of the cluster's nodes and groups: part of the replicated state of its metadata group, absent in the others.
 * What it says is the nodes' business; FLUSHALL leaves it alone. Immutable.
 */
public final class SharedMap {
    /** It was never changed: each node goes by its configuration. */
    public static final SharedMap NONE = new SharedMap(0, new byte[0]);

    private final long epoch;
    private final byte[] bytes;

    /** @param bytes not changed by anyone afterwards */
    public SharedMap(long epoch, byte[] bytes) {
        this.epoch = epoch;
        this.bytes = bytes;
    }

    /** Counts the changes. */
    public long epoch() {
        return epoch;
    }

    /** Not to be changed. */
    public byte[] bytes() {
        return bytes;
    }
}
