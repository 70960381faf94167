package dev.balsa.node.replica;

import dev.balsa.proto.command.CommandFlag;
import dev.balsa.proto.log.Feature;
import dev.balsa.proto.resp.Args;
import dev.balsa.proxy.backend.Request;
import dev.balsa.proxy.backend.Run;
import dev.balsa.raft.LeasePolicy;
import dev.balsa.raft.LocalReads;

/**
 * Chooses how a linearizable read runs: inside a batch of writes, at a read index that is known without a round trip,
 * or after a ReadIndex round.
 */
record ReadPath(GroupContext group, ProposalQueue proposals, Eviction eviction, Housekeeping housekeeping) {
    void accept(Request request, Args args) {
        boolean leads = group.leads();
        if (leads && request.spec().killsScript()) {
            // No script is running, and the wait for a barrier could end behind the next one.
            runNow(request, args);
        } else if (leads && (request.followsWrite() || awaitsEviction(request))) {
            proposals.addRead(request, args);
        } else if (!leads && !request.followerMayServe()) {
            group.refuseNotLeader(request, args);
        } else if (isFull()) {
            request.notExecuted(new Request.Refusal.Busy("too many reads are waiting"), args);
        } else {
            acceptAt(leads ? leaderIndex(request, 1) : followerIndex(request, args), request, args);
        }
    }

    /** Accepts a run of reads that follow no write. At a leader, they share one decision. */
    void accept(Run run, Args view) {
        if (!group.leads() || isFull()) {
            for (int i = 0; i < run.size(); i++) {
                accept(run.request(i), run.request(i).args(view));
            }
            return;
        }
        long index = leaderIndex(run.request(0), run.size());
        if (mayRunNow(index, run.request(0))) {
            proposals.reader().runNow(run);
            housekeeping.hasRead();
            return;
        }
        if (index == ReadRound.NO_INDEX) {
            proposals.reads().add(run);
            proposals.scheduleFlush();
            return;
        }
        for (int i = 0; i < run.size(); i++) {
            queue(index, run.request(i), run.request(i).args(view));
        }
    }

    private boolean awaitsEviction(Request request) {
        return eviction.isAwaited(request)
                || request.tracksKeys() && request.followsRead() && proposals.hasEvictionReader(request.clientId());
    }

    /** A group of one queues no reads for a round. */
    private boolean isFull() {
        return proposals.reads().waitingBytes() > group.config.waitingMaxBytes() && !readsAlone();
    }

    /** In a group of one, every acknowledged write has been applied. */
    private boolean readsAlone() {
        return group.leads() && group.log().readsAlone(group.runner.appliedIndex());
    }

    private void acceptAt(long index, Request request, Args args) {
        if (mayRunNow(index, request)
                && !request.spec().has(CommandFlag.COSTLY)
                && !ScriptReach.mayTakeLong(request.spec())) {
            runNow(request, args);
        } else {
            queue(index, request, args);
        }
    }

    private boolean mayRunNow(long index, Request request) {
        return index != ReadRound.NO_INDEX
                && index <= group.runner.appliedIndex()
                && !(request.followsRead() && proposals.reads().hasIndexed());
    }

    private void queue(long index, Request request, Args args) {
        if (index == ReadRound.NO_INDEX) {
            proposals.reads().add(request, args);
            proposals.scheduleFlush();
        } else {
            proposals.reads().add(request, args, index);
        }
    }

    private void runNow(Request request, Args args) {
        proposals.reader().runNow(request, args);
        housekeeping.hasRead();
    }

    /** @param count the number of reads that the request stands for */
    private long leaderIndex(Request request, int count) {
        if (readsAlone()) {
            coverEarlierReads(group.runner.appliedIndex());
            return group.runner.appliedIndex();
        }
        LocalReads log = group.log().localReads();
        if (leaseTerm(log, true) != 0) {
            long index = log.commitIndex();
            onLeased(index, count);
            return index;
        }
        if (isConfirmed(request)) {
            group.runner.times.reads().countWitnessed(count);
            return log.commitIndex();
        }
        return ReadRound.NO_INDEX;
    }

    /** The term may have changed while the request was queued. */
    private boolean isConfirmed(Request request) {
        return request.confirmedTerm() != 0
                && request.confirmedTerm() == group.log().leadership().term();
    }

    private long followerIndex(Request request, Args args) {
        group.followerReads.add(request, args);
        LocalReads log = group.log().localReads();
        long term = request.spec().isLeasable() ? leaseTerm(log, false) : 0;
        if (term == 0 || !group.unapplied.update(log, term)) {
            return ReadRound.NO_INDEX;
        }
        onLeased(group.unapplied.lastIndex(), 1);
        return group.unapplied.lastIndex(args, group.runner.state(), group.runner.appliedIndex());
    }

    /** A leader of an earlier release would not wait for a lease. */
    private long leaseTerm(LocalReads log, boolean asLeader) {
        return log.mode() != LeasePolicy.Mode.QUORUM && group.runner.state().supports(Feature.LEASES)
                ? log.leaseTerm(asLeader)
                : 0;
    }

    private void onLeased(long index, int count) {
        group.runner.times.reads().countLeased(count);
        coverEarlierReads(index);
    }

    /** An index that is valid now also covers the reads that wait for a round, which must not be overtaken. */
    private void coverEarlierReads(long index) {
        if (index != ReadRound.NO_INDEX && proposals.reads().hasUnindexed()) {
            proposals.reads().setIndex(index);
        }
    }
}
