/**
 * All reflective access to private members of JRaft 1.4.1 and Disruptor 3.3.7, which pins both versions. {@code
 * NodeRings} replaces the event handlers and wait strategies of a node, to catch exceptions and to avoid thread
 * handoffs. {@code DirectAppend} appends on the proposing thread. {@code RpcThreads} moves RPC closures to virtual
 * threads. A replica refuses to start if a member is missing.
 */
@NullMarked
package dev.balsa.raft.jraft.patch;

import org.jspecify.annotations.NullMarked;
