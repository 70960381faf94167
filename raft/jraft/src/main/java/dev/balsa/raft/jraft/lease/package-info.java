/**
 * Read leases (Gray and Cheriton, 1989; Raft thesis, section 6.4.1), extended to followers.
 *
 * <pre>
 *   voters ──promise──► leader ──grant──► followers
 * </pre>
 *
 * <p>Elections are unaffected. A promise instead keeps its replica out of the commit quorum of any later term, and the
 * leader commits an entry only when every follower with a lease has it. The classes get their clock, timers and
 * network from a {@link dev.balsa.raft.jraft.lease.LeaseContext}. {@code chaos-tests/models/leases.pml} is the model.
 */
@NullMarked
package dev.balsa.raft.jraft.lease;

import org.jspecify.annotations.NullMarked;
