/** Tests. */
@NullMarked
package dev.balsa.raft.jraft.lease;

import org.jspecify.annotations.NullMarked;
