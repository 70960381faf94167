/**
 * Deterministic simulation of slot groups on an in-memory log, in one thread and virtual time. The seed determines the
 * run.
 */
@NullMarked
package dev.balsa.chaos.replica;

import org.jspecify.annotations.NullMarked;
