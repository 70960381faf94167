/**
 * The model that takes the place of JRaft. It is a complete Raft, with pre-vote, single-server membership changes,
 * snapshots and leadership transfers. The product's leases, ReadIndex rounds and membership steps run on top of it.
 */
@NullMarked
package dev.balsa.chaos.simulation.raft;

import org.jspecify.annotations.NullMarked;
