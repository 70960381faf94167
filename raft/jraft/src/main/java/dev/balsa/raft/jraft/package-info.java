/**
 * Raft groups on SOFAJRaft. Only this module uses JRaft's types, and it guards against each known JRaft hazard.
 *
 * <table>
 *   <caption>Hazard and guard</caption>
 *   <tr><td>one status for "not appended" and "outcome unknown"</td><td>{@code Failures}</td></tr>
 *   <tr><td>a closure that runs although the call threw</td><td>{@code InFlightProposal},
 *       {@code InFlightRead}</td></tr>
 *   <tr><td>a shared pool that rejects in the middle of an append</td><td>{@code GroupThreads}</td></tr>
 *   <tr><td>exceptions in queues that are only logged</td><td>{@code RingGuard}, {@code ApplyWatchdog}</td></tr>
 *   <tr><td>a thread handoff at each step of an entry</td><td>{@code DirectAppend}, {@code CommittedHere},
 *       {@code LogWriter}</td></tr>
 *   <tr><td>exceptions in callbacks that leave flags set forever</td><td>{@code JRaftStateMachine}</td></tr>
 *   <tr><td>a wiped replica that votes</td><td>{@code ReplicaIdentity}, {@code GroupBootstrap},
 *       {@code Membership}</td></tr>
 *   <tr><td>votes unsynced, without checksum, or written after a write failed</td><td>{@code VoteStorage}</td></tr>
 *   <tr><td>corrupt log records that are detected only when needed</td><td>{@code VerifiedLog}, {@code log}</td></tr>
 *   <tr><td>snapshots neither fsynced nor checked</td><td>{@code DurableSnapshots}, {@code SnapshotManifest}</td></tr>
 *   <tr><td>a snapshot transfer that is abandoned and never retried</td><td>{@code AbandonedTransfers}</td></tr>
 *   <tr><td>a full disk that stops a replica</td><td>{@code DiskSpaceMonitor}, {@code JRaftReplica} (reopens
 *       it)</td></tr>
 *   <tr><td>leadership transfers that return OK before they complete, joint
 *       consensus</td><td>{@code Membership}</td></tr>
 *   <tr><td>lease reads, unbounded memory, timers that tick while idle</td><td>{@code JRaftOptions}</td></tr>
 *   <tr><td>an unauthenticated port with admin commands and Hessian</td><td>{@code RpcPort}, {@code rpc}</td></tr>
 *   <tr><td>timers that are delayed when the wall clock is set back</td><td>{@code AlignedTimers}</td></tr>
 * </table>
 */
@NullMarked
package dev.balsa.raft.jraft;

import org.jspecify.annotations.NullMarked;
