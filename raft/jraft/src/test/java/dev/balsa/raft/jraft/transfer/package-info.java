/** Tests. */
@NullMarked
package dev.balsa.raft.jraft.transfer;

import org.jspecify.annotations.NullMarked;
