package dev.balsa.node.replica;

import dev.balsa.node.command.call.Lookahead;
import dev.balsa.proto.resp.Args;
import dev.balsa.proxy.backend.Request;
import dev.balsa.raft.LeasePolicy;
import java.util.function.BiConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Executes reads whose barrier has been passed. Owned by the group's loop. */
final class ReadRunner {
    private static final Logger LOG = LoggerFactory.getLogger(ReadRunner.class);

    private final GroupContext group;
    private final EntryRunner runner;
    private final BiConsumer<Request, Args> onExpiredKey;
    private final BiConsumer<Request, Args> redirect;
    private final Lookahead lookahead = new Lookahead();

    /** @param onExpiredKey receives a leader's read of a key which has expired by the clock but not by the log time */
    ReadRunner(GroupContext group, BiConsumer<Request, Args> onExpiredKey) {
        this.group = group;
        this.runner = group.runner;
        this.onExpiredKey = onExpiredKey;
        this.redirect = group::refuseNotLeader;
    }

    /** Sets the time for the following reads. */
    void begin() {
        runner.beginReads(group.leads() ? group.clock.nowMillis() : followerMillis());
    }

    /**
     * Only the leader can advance the log time, so a follower normally reads at that time. Replica leases let a
     * follower stand in for the leader, so it then redirects the reads of keys that have expired by its own clock, or
     * by the time of an entry that it has not applied yet.
     */
    private long followerMillis() {
        boolean leases = group.log().localReads().mode() == LeasePolicy.Mode.REPLICA_LEASE;
        return Math.max(group.unapplied.newestMillis(), leases ? group.environment.wallMillis().getAsLong() : 0);
    }

    /** Runs one read that has just arrived. */
    void runNow(Request request, Args args) {
        long nanos = runner.starts(request.readNanos());
        runner.beginReads(group.leads() ? group.clock.recentMillis(nanos) : followerMillis());
        answer(request, args, group.leads());
    }

    /** @param all false to execute only the reads that a follower may serve */
    void run(Batch reads, boolean all) {
        lookAhead(reads);
        runner.starts(0);
        Args args = runner.args();
        int at = 0;
        for (int i = 0; i < reads.size(); i++) {
            at = reads.readFrom(at, i, args);
            Request request = reads.request(i);
            try {
                answer(request, args, all);
            } catch (RuntimeException | Error bug) {
                // The remaining reads must still be answered.
                LOG.error("a read failed: {}", request.spec().name(), bug);
                giveUp(request);
            }
        }
        group.batches.giveBack(reads);
    }

    private void lookAhead(Batch reads) {
        if (Lookahead.pays(runner.keyspace(), reads.size())) {
            int at = 0;
            for (int i = 0; i < reads.size(); i++) {
                at = reads.readFrom(at, i, runner.args());
                lookahead.add(runner.keyspace(), reads.request(i).database(), runner.args());
            }
            lookahead.finish();
        }
    }

    void answer(Request request, Args args, boolean all) {
        if (!all && !request.followerMayServe()) {
            group.refuseNotLeader(request, args);
        } else if (!runner.read(request, args, group.seeds.next())) {
            (all ? onExpiredKey : redirect).accept(request, args);
        }
    }

    private static void giveUp(Request request) {
        try {
            request.outcomeUnknown("its execution failed");
        } catch (IllegalStateException answered) {
            LOG.debug("the failed read had already been answered", answered);
        }
    }
}
