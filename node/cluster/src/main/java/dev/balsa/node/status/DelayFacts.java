package dev.balsa.node.status;

import dev.balsa.raft.Slowness;

/** The lasting delays of a node, as {@link Slowness} defines them. */
public record DelayFacts(long syncMillis, long starvedMillis, long roundTripMillis, long extraWaitMillis) {
    public static DelayFacts of(Slowness measured) {
        return new DelayFacts(
                measured.syncMillis(),
                measured.starvedMillis(),
                measured.roundTripMillis(),
                measured.extraWaitMillis());
    }
}
