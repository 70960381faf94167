package dev.balsa.node.replica;

import dev.balsa.node.engine.EvictionPolicy;

/**
 * One row of {@code database-memory}.
 *
 * @param bytes the limit for the database in all groups of a node; 0 = none
 */
public record DatabaseLimit(int database, long bytes, EvictionPolicy policy) {}
