/** Tests of the transport's contract, of hostile peers, and of JRaft on top of the transport. */
@NullMarked
package dev.balsa.raft.jraft.rpc;

import org.jspecify.annotations.NullMarked;
