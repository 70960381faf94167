package dev.balsa.node.state.metadata;

import java.nio.charset.StandardCharsets;

/**
 * The lease that lets one node at a time stop, for a limited time measured in log time. Part of the metadata group's
 * replicated state; FLUSHALL does not affect it. Immutable.
 *
 * @param holder the node's ID; empty if the lease is free
 */
public record RestartLease(String holder, long sinceMillis, long untilMillis) {
    public static final RestartLease NONE = new RestartLease("", 0, 0);

    /**
     * Returns whether a node may acquire the lease at that time: no other node holds it, or the holder of the lease
     * that started at {@code overSinceMillis} is known to have returned.
     */
    public boolean isFreeFor(String node, long nowMillis, long overSinceMillis) {
        return holder.isEmpty() || holder.equals(node) || untilMillis <= nowMillis || sinceMillis == overSinceMillis;
    }

    /** Encodes the lease for {@link #of}. */
    public byte[] toBytes() {
        return (holder + " " + sinceMillis + " " + untilMillis).getBytes(StandardCharsets.US_ASCII);
    }

    /** @throws IllegalArgumentException if the bytes were not produced by {@link #toBytes} */
    public static RestartLease of(byte[] bytes) {
        String[] words = new String(bytes, StandardCharsets.US_ASCII).split(" ", -1);
        if (words.length != 3) {
            throw new IllegalArgumentException("malformed restart lease");
        }
        return new RestartLease(words[0], Long.parseLong(words[1]), Long.parseLong(words[2]));
    }
}
