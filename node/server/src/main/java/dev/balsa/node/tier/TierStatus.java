package dev.balsa.node.tier;

import java.util.Locale;

/**
 * The state of a node's disk tier. Immutable.
 *
 * @param problem why the tier accepts no values, or empty
 * @param usedBytes the memory that the cold values would take
 * @param freeBytes the data that the node may still take, in memory and on disk
 * @param bufferBytes the part of {@code maxmemory} that is reserved for buffers and caches
 * @param blockingReads the reads for which an event loop has waited
 * @param delayedWrites the writes that have waited until values had moved
 * @param movesValues whether memory is freed by moving values, so that a full memory is no problem
 */
public record TierStatus(
        State state,
        String problem,
        long maxBytes,
        long usedBytes,
        long freeBytes,
        long diskBytes,
        long bufferBytes,
        long keys,
        long parts,
        long reads,
        long blockingReads,
        long writes,
        long delayedWrites,
        boolean movesValues) {

    /** The most urgent state that applies. */
    public enum State {
        OFF,
        OPENING,
        OK,
        /** The tier has been disabled, and still has values. */
        DRAINING,
        /** It has reached {@code tier-max-bytes}, or its disk is full. */
        FULL,
        STALLED,
        FAILED;

        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }
}
