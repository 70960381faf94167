package dev.balsa.raft;

import org.jspecify.annotations.Nullable;

/**
 * One replica's view of the current leader.
 *
 * @param leader Raft address {@code host:port}, null = unknown
 * @param isLeader whether this replica is the leader
 */
public record Leadership(long term, @Nullable String leader, boolean isLeader) {}
