package dev.balsa.node.status;

/**
 * The state of a node's disk tier, within its {@link NodeFacts}. Immutable.
 *
 * @param state as in INFO
 * @param problem why the tier accepts no values, or empty
 * @param usedBytes the memory that the cold values would take
 * @param freeBytes the data that the node may still take, in memory and on disk
 * @param evicts whether the node evicts keys when the tier is full
 */
public record TierFacts(
        String state, String problem, long usedBytes, long maxBytes, long freeBytes, long diskBytes, boolean evicts) {}
