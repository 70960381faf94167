package dev.balsa.raft.jraft.lease;

import dev.balsa.raft.LeasePolicy;
import org.jspecify.annotations.Nullable;

/** A follower's lease, during which its log contains every committed entry. Thread-safe. */
final class ReplicaLease {
    private final LeaseContext context;
    private final String group;
    private final String self;
    private final Renewal renewal;
    private volatile @Nullable Leader leader;
    private volatile Lease lease = Lease.NONE;

    private record Leader(String member, long term) {}

    ReplicaLease(LeaseContext context, String group, String self) {
        this.context = context;
        this.group = group;
        this.self = self;
        this.renewal = new Renewal(context, this::renew);
    }

    /** @param member null if no leader is known */
    synchronized void follow(@Nullable String member, long term) {
        leader = member == null ? null : new Leader(member, term);
        lease = Lease.NONE;
    }

    /** Returns the current lease, which may have expired, and keeps it renewed. */
    Lease use() {
        renewal.want();
        return lease;
    }

    /** Drops a lease that has expired, so that a hint needs no clock. */
    synchronized void dropIfExpired() {
        if (lease.remainingNanos(context) == 0) {
            lease = Lease.NONE;
        }
    }

    private void renew() {
        dropIfExpired();
        Leader asked = leader;
        if (asked != null && context.policy().mode() == LeasePolicy.Mode.REPLICA_LEASE) {
            Lease.Start start = Lease.Start.now(context);
            context.send(
                    asked.member,
                    new LeaseMessage(LeaseMessage.Verb.GRANT, group, self, asked.term, 0, 0),
                    grant -> granted(asked, start, grant));
        }
    }

    private void granted(Leader by, Lease.Start start, LeaseMessage grant) {
        // From the grant on, commits wait for this replica, so it will have the entry of the next grant.
        if (context.hasEntry(grant.index(), by.term)) {
            extend(by, start.lease(by.term, grant.nanos()));
        }
    }

    private synchronized void extend(Leader by, Lease renewed) {
        if (by.equals(leader)) {
            lease = lease.later(renewed);
        }
    }
}
