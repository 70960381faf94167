/** One replica of a slot group: proposals, linearizable reads, the apply loop and snapshots. */
@NullMarked
package dev.balsa.node.replica;

import org.jspecify.annotations.NullMarked;
