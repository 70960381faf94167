package dev.balsa.raft.jraft.lease;

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** The leader's lease, which it renews by collecting the promises of a quorum. Thread-safe. */
final class LeaderLease {
    private final LeaseContext context;
    private final Promise promise;
    private final String group;
    private final String self;
    private final Renewal renewal;
    private @Nullable Voters voters;
    private int suspensions;
    /** Counts the losses of the lease. A renewal that has started before one has no effect. */
    private long epoch;

    private volatile Lease lease = Lease.NONE;

    private record Voters(long term, List<String> others) {}

    LeaderLease(LeaseContext context, Promise promise, String group, String self) {
        this.context = context;
        this.promise = promise;
        this.group = group;
        this.self = self;
        this.renewal = new Renewal(context, this::renew);
    }

    /** Called when this replica has committed an entry of its term, and no membership change is in progress. */
    synchronized void start(long term, List<String> others) {
        drop();
        voters = others.isEmpty() ? null : new Voters(term, others);
    }

    synchronized void stop() {
        drop();
        voters = null;
    }

    synchronized void suspend() {
        drop();
        suspensions++;
    }

    synchronized void resume() {
        suspensions--;
    }

    private void drop() {
        lease = Lease.NONE;
        epoch++;
    }

    synchronized boolean isVoter(String member) {
        return voters != null && voters.others.contains(member);
    }

    /** Returns the current lease, which may have expired, and keeps it renewed. */
    Lease use() {
        renewal.want();
        return lease;
    }

    private void renew() {
        Voters asked;
        long askedEpoch;
        long nanos = TimeUnit.MILLISECONDS.toNanos(context.policy().millis());
        Lease.Start start = Lease.Start.now(context);
        synchronized (this) {
            asked = voters;
            askedEpoch = epoch;
            if (asked == null || suspensions > 0 || !promise.make(context, asked.term, nanos)) {
                return;
            }
        }
        AtomicInteger missing = new AtomicInteger((asked.others.size() + 1) / 2);
        var request = new LeaseMessage(LeaseMessage.Verb.PROMISE, group, self, asked.term, nanos, 0);
        for (String voter : asked.others) {
            context.send(voter, request, _ -> {
                if (missing.decrementAndGet() == 0) {
                    extend(askedEpoch, start.lease(asked.term, nanos));
                }
            });
        }
    }

    private synchronized void extend(long askedEpoch, Lease renewed) {
        if (epoch == askedEpoch) {
            lease = lease.later(renewed);
        }
    }
}
