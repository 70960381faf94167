/** The consensus tier: Raft hosts with a minimal state machine, and no frontend. */
@NullMarked
package dev.balsa.chaos.simulation.consensus;

import org.jspecify.annotations.NullMarked;
