package dev.balsa.raft.jraft.lease;

import dev.balsa.raft.LeasePolicy;
import dev.balsa.raft.LocalReads;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The leases of one replica, in its roles as voter, leader and follower. Thread-safe. */
public final class Leases {
    private final LeaseContext context;
    private final Promise promise;
    private final LeaderLease leader;
    private final ReplicaLease replica;
    private final CommitBarrier barrier;

    /** @param self the member name of this replica */
    public Leases(LeaseContext context, Promise promise, String group, String self) {
        this.context = context;
        this.promise = promise;
        leader = new LeaderLease(context, promise, group, self);
        replica = new ReplicaLease(context, group, self);
        barrier = new CommitBarrier(context, promise);
    }

    // -- roles ------------------------------------------------------------------------------------------------------

    /** Called when this replica has committed an entry of its term, and no membership change is in progress. */
    public void leads(long term, List<String> otherVoters) {
        replica.follow(null, 0);
        leader.start(term, otherVoters);
    }

    /** @param member the leader, or null if none is known */
    public void follows(@Nullable String member, long term) {
        leader.stop();
        replica.follow(member, term);
    }

    /** Stops the leader's lease until {@link #resume}. Returns the time until all leases of its term have expired. */
    public long suspend() {
        leader.suspend();
        return promise.delayNanos(context, Long.MAX_VALUE);
    }

    public void resume() {
        leader.resume();
    }

    // -- reads ------------------------------------------------------------------------------------------------------

    /** See {@link LocalReads#leaseTerm}. */
    public long term(boolean asLeader) {
        LeasePolicy.Mode mode = context.policy().mode();
        if (asLeader ? mode == LeasePolicy.Mode.QUORUM : mode != LeasePolicy.Mode.REPLICA_LEASE) {
            return 0;
        }
        Lease lease = asLeader ? leader.use() : replica.use();
        if (lease.remainingNanos(context) > 0) {
            return lease.term();
        }
        if (!asLeader && lease.term() != 0) {
            replica.dropIfExpired();
        }
        return 0;
    }

    /** See {@link LocalReads#expectsReplicaLease}. */
    public boolean expectsReplicaLease() {
        return context.policy().mode() == LeasePolicy.Mode.REPLICA_LEASE
                && replica.use().term() != 0;
    }

    // -- replication ------------------------------------------------------------------------------------------------

    /** Returns whether a follower may accept entries. Call it after the replica has entered their term. */
    public boolean acceptsEntries(long term) {
        return promise.delayNanos(context, term) == 0;
    }

    /** See {@link CommitBarrier#acknowledged}. */
    public void acknowledged(String member, long term, long index, Runnable release) {
        barrier.acknowledged(member, term, index, release);
    }

    /** Returns whether a follower has acknowledged an entry to this replica in a term. */
    public boolean hasAcknowledged(String member, long term) {
        return barrier.hasAcknowledged(member, term);
    }

    /** Returns the followers that may hold a lease from this replica. */
    public List<String> holders() {
        return barrier.holders();
    }

    /** Answers the request of another member. */
    public LeaseMessage answer(LeaseMessage request) {
        return switch (request.verb()) {
            case PROMISE ->
                promise.make(context, request.term(), request.nanos())
                        ? request.reply(request.nanos(), 0)
                        : request.refusal();
            case GRANT -> grant(request);
        };
    }

    private LeaseMessage grant(LeaseMessage request) {
        if (context.policy().mode() != LeasePolicy.Mode.REPLICA_LEASE || !leader.isVoter(request.member())) {
            return request.refusal();
        }
        Lease own = leader.use();
        long nanos = own.term() == request.term() ? own.remainingNanos(context) : 0;
        long index = nanos == 0 ? 0 : barrier.grant(request.member(), request.term(), nanos);
        return index == 0 ? request.refusal() : request.reply(nanos, index);
    }
}
