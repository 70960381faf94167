/** Measures slow disks, starved processors and long round trips, and derives the timeouts of Raft from them. */
@NullMarked
package dev.balsa.raft.jraft.timing;

import org.jspecify.annotations.NullMarked;
