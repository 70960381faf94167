/**
 * The simulated operating system: virtual time, machines, processes and threads. Every thread is a virtual thread whose
 * only carrier is the thread of the {@link Scheduler}, so nothing in the simulation needs a lock.
 */
@NullMarked
package dev.balsa.chaos.simulation.runtime;

import org.jspecify.annotations.NullMarked;
