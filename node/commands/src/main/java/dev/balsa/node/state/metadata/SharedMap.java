package dev.balsa.node.state.metadata;

/**
 * The encoded map of the cluster's nodes and groups. It is part of the metadata group's replicated state and absent in
 * the other groups. The nodes interpret it; FLUSHALL does not affect it. Immutable.
 */
public final class SharedMap {
    /** The initial value, with which each node uses its own configuration. */
    public static final SharedMap NONE = new SharedMap(0, new byte[0]);

    private final long epoch;
    private final byte[] bytes;

    /** @param bytes must not be modified afterwards */
    public SharedMap(long epoch, byte[] bytes) {
        this.epoch = epoch;
        this.bytes = bytes;
    }

    /** Counts the changes. */
    public long epoch() {
        return epoch;
    }

    /** The encoded map, which must not be modified. */
    public byte[] bytes() {
        return bytes;
    }
}
