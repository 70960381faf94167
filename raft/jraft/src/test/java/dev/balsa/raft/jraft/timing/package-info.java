/** Tests. */
@NullMarked
package dev.balsa.raft.jraft.timing;

import org.jspecify.annotations.NullMarked;
