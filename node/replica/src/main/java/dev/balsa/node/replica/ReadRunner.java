package dev.balsa.node.replica;

import dev.balsa.node.command.apply.Lookahead;
import dev.balsa.proto.resp.Args;
import dev.balsa.proxy.backend.Request;
import dev.balsa.proxy.backend.Run;
import dev.balsa.raft.LeasePolicy;
import dev.balsa.raft.RaftFailure;
import java.io.IOError;
import java.util.function.LongConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Executes reads whose barrier has been passed. A leader postpones a read that finds a key which has expired by the
 * clock but not by the log time: the log time must advance first, so that the key stays expired after a failover to a
 * node with a slow clock. Owned by the group's loop.
 */
final class ReadRunner {
    private static final Logger LOG = LoggerFactory.getLogger(ReadRunner.class);

    private final GroupContext group;
    private final EntryRunner runner;
    private final LongConsumer advanceLogTime;
    private final PostponedReads postponed = new PostponedReads();

    /** @param advanceLogTime ensures that an entry with at least the given time will be applied */
    ReadRunner(GroupContext group, LongConsumer advanceLogTime) {
        this.group = group;
        this.runner = group.runner;
        this.advanceLogTime = advanceLogTime;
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
        return Math.max(
                group.unapplied.newestMillis(runner.appliedIndex()),
                leases ? group.environment.wallMillis().getAsLong() : 0);
    }

    /** Runs one read that has just arrived. */
    void runNow(Request request, Args args) {
        beginAtArrival(request);
        answer(request, args, group.leads(), ReadRound.NO_ENTRY);
    }

    /** Runs the reads of a run that has just arrived. */
    void runNow(Run run) {
        beginAtArrival(run.request(0));
        Lookahead lookahead = runner.lookahead();
        if (Lookahead.pays(runner.keyspace(), run.size()) && !lookahead.isReading(run.bytes())) {
            addKeys(run, lookahead);
            lookahead.prefetch();
        }
        answer(run, group.leads(), ReadRound.NO_ENTRY);
        runner.lookahead().clear();
    }

    static void addKeys(Run run, Lookahead lookahead) {
        for (int i = 0; i < run.size(); i++) {
            run.request(i).args(lookahead.args());
            lookahead.add(run.request(i).database(), run.request(i).spec());
        }
    }

    private void beginAtArrival(Request request) {
        long nanos = runner.starts(request.readNanos());
        runner.beginReads(group.leads() ? group.clock.recentMillis(nanos) : followerMillis());
    }

    /** @param all false to execute only the reads that a follower may serve */
    void run(ReadRound part, boolean all) {
        Batch reads = part.reads;
        Args args = runner.args();
        int at = 0;
        for (int i = 0; i < reads.size(); ) {
            Run run = reads.run(i);
            int end = run == null ? endOfSingles(reads, i) : i + run.size();
            lookAhead(reads, i, end, at);
            runner.starts(0);
            if (run != null) {
                answer(run, all, part.entryMillis);
                i = end;
            }
            for (; i < end; i++) {
                at = reads.readFrom(at, i, args);
                answerOrFail(reads.request(i), args, all, part.entryMillis);
            }
        }
        runner.lookahead().clear();
        group.batches.giveBack(reads);
    }

    /** Returns the end of the next reads that are prefetched together and do not begin a run. */
    private static int endOfSingles(Batch reads, int first) {
        int end = first + 1;
        while (end < Math.min(reads.size(), first + Lookahead.AT_ONCE) && reads.run(end) == null) {
            end++;
        }
        return end;
    }

    /** Prefetches the keys of the reads before {@code end}, from read {@code first} at offset {@code from}. */
    private void lookAhead(Batch reads, int first, int end, int from) {
        if (Lookahead.pays(runner.keyspace(), end - first)) {
            int at = from;
            Lookahead lookahead = runner.lookahead();
            for (int i = first; i < end; i++) {
                at = reads.readFrom(at, i, lookahead.args());
                lookahead.add(reads.request(i).database(), reads.request(i).spec());
            }
            lookahead.prefetch();
        }
    }

    /**
     * Runs the postponed reads that the time of the current entry permits, before its commands. They run at the log
     * time, so no further expiry can postpone them.
     */
    void beforeEntry() {
        resume(runner.logMillis());
    }

    /** Retries the other postponed reads, which may only have waited for those. */
    void afterEntry() {
        if (!postponed.isEmpty()) {
            group.applied.execute(() -> {
                begin();
                resume(Long.MAX_VALUE);
            });
        }
    }

    private void resume(long upToMillis) {
        for (PostponedReads.Read read : postponed.takeUpTo(upToMillis)) {
            runner.starts(0);
            answerOrFail(read.request(), read.args(), true, read.millis());
        }
    }

    void refusePostponed(RaftFailure why) {
        postponed.takeUpTo(Long.MAX_VALUE).forEach(read -> group.refusals.one(read.request(), read.args(), why));
    }

    long postponedBytes() {
        return postponed.bytes();
    }

    private void answer(Run run, boolean all, long latestMillis) {
        for (int i = all && postponed.isEmpty() ? answerTogether(run) : 0; i < run.size(); i++) {
            answerOrFail(run.request(i), run.request(i).args(runner.args()), all, latestMillis);
        }
    }

    private int answerTogether(Run run) {
        try {
            return runner.readTogether(run, group.seeds);
        } catch (RuntimeException | Error bug) {
            LOG.error("a run of reads failed; executing them one by one", bug);
            return 0;
        }
    }

    private void answerOrFail(Request request, Args args, boolean all, long latestMillis) {
        try {
            answer(request, args, all, latestMillis);
        } catch (ScriptWatch.Closed _) {
            // A read-only script has changed nothing, so another replica can run it.
            group.refusals.one(request, args, new RaftFailure.NotLeader(null));
        } catch (RuntimeException | Error bug) {
            // The remaining reads must still be answered.
            LOG.error("a read failed: {}", request.spec().name(), bug);
            Refusals.giveUp(request, "its execution failed");
        }
    }

    /** @param latestMillis the read must run before the commands of an entry with this time */
    private void answer(Request request, Args args, boolean all, long latestMillis) {
        try {
            answerOrPostpone(request, args, all, latestMillis);
        } catch (IOError _) {
            // The disk tier has failed and the replica stops, but another one can answer.
            group.refusals.one(request, args, new RaftFailure.NotLeader(null));
        }
    }

    private void answerOrPostpone(Request request, Args args, boolean all, long latestMillis) {
        if (group.hasFailed()) {
            group.refusals.one(request, args, new RaftFailure.NotLeader(null));
        } else if (!all && !request.followerMayServe()) {
            group.refuseNotLeader(request, args);
        } else if (postponed.precede(request, latestMillis)) {
            postpone(request, args, latestMillis);
        } else if (!runner.read(request, args, group.seeds.next())) {
            runner.beginReads(runner.keyspace().nowMillis()); // The next read has found no expired key yet.
            if (group.leads()) {
                advanceLogTime.accept(postpone(request, args, latestMillis));
            } else {
                group.refuseNotLeader(request, args);
            }
        }
    }

    /** Returns the log time at which the read runs at the latest. */
    private long postpone(Request request, Args args, long latestMillis) {
        long millis = Math.min(latestMillis, group.clock.nowMillis());
        postponed.add(new PostponedReads.Read(request, args.keep(), millis));
        return millis;
    }
}
