/** Both ends of the transfer of a snapshot's files from the leader to a follower. */
@NullMarked
package dev.balsa.raft.jraft.transfer;

import org.jspecify.annotations.NullMarked;
