package dev.balsa.node.state.metadata;

import java.nio.charset.StandardCharsets;

/**
 * Which node of the cluster may stop: one at a time, and for a while only. Part of the replicated state of the first
 * group, by log time; FLUSHALL leaves it alone. Immutable.
 *
 * @param holder the node's id, empty: none
 */
public record RestartLease(String holder, long sinceMillis, long untilMillis) {
    public static final RestartLease NONE = new RestartLease("", 0, 0);

    /**
     * Whether a node may have it at that time: nobody else has, or who has had it since {@code overSinceMillis} is
     * known to be back.
     */
    public boolean isFreeFor(String node, long nowMillis, long overSinceMillis) {
        return holder.isEmpty() || holder.equals(node) || untilMillis <= nowMillis || sinceMillis == overSinceMillis;
    }

    /** For {@link #of}. */
    public byte[] toBytes() {
        return (holder + " " + sinceMillis + " " + untilMillis).getBytes(StandardCharsets.US_ASCII);
    }

    /** @throws IllegalArgumentException if {@link #toBytes} has not made it */
    public static RestartLease of(byte[] bytes) {
        String[] words = new String(bytes, StandardCharsets.US_ASCII).split(" ", -1);
        if (words.length != 3) {
            throw new IllegalArgumentException("no lease");
        }
        return new RestartLease(words[0], Long.parseLong(words[1]), Long.parseLong(words[2]));
    }
}
