package dev.balsa.raft.jraft.timing;

import dev.balsa.raft.Slowness;

/** The delays that a process measures for all of its groups. Replies count also after their timeout. Thread-safe. */
public final class HostDelays {
    /** A voter stores the term, and then its vote. */
    private static final int WRITES_OF_A_VOTER = 2;

    private static final int SYNCS_OF_A_WRITE = 2;
    /** The timeouts of clients and tools allow for an election of this length. */
    private static final long ELECTION_MILLIS_ALLOWED = 1_000;
    /** Enough for a split vote, a second election and the first commit. */
    private static final int ELECTIONS_WAITED = 4;

    private final RecentDelays syncs = new RecentDelays();
    private final RecentDelays stalls = new RecentDelays();
    private final RecentDelays voteWrites = new RecentDelays();
    private final RecentDelays voteReplies = new RecentDelays();
    private final RecentDelays entryReplies = new RecentDelays();
    private final RecentDelays heartbeatReplies = new RecentDelays();
    private final UsualDelay usualSync = new UsualDelay(7);
    private final UsualDelay usualStall = new UsualDelay(32);

    /** Called after an fsync of a log. */
    public void onSynced(long nanos) {
        syncs.record(nanos);
        usualSync.record(nanos);
    }

    void onVoteWritten(long nanos, long nowNanos) {
        voteWrites.record(nanos, nowNanos);
        syncs.record(nanos / SYNCS_OF_A_WRITE, nowNanos);
        for (int i = 0; i < SYNCS_OF_A_WRITE; i++) {
            usualSync.record(nanos / SYNCS_OF_A_WRITE);
        }
    }

    void onStalled(long nanos, long nowNanos) {
        stalls.record(nanos, nowNanos);
        usualStall.record(nanos);
    }

    /** The replies to RequestVote and PreVote, which include the voter's writes. */
    public RecentDelays voteReplies() {
        return voteReplies;
    }

    /** The replies to entries, which include the follower's fsync. */
    public RecentDelays entryReplies() {
        return entryReplies;
    }

    /** The replies to heartbeats, which wait for no disk. */
    public RecentDelays heartbeatReplies() {
        return heartbeatReplies;
    }

    public Slowness slowness(long roundTripMillis, long nowNanos) {
        return new Slowness(
                Math.min(usualSync.millis(), syncs.longestMillis(nowNanos)),
                usualStall.millis(),
                roundTripMillis,
                extraWaitMillis(nowNanos));
    }

    /** See {@link Slowness#extraWaitMillis}. */
    public long extraWaitMillis(long nowNanos) {
        long election = electionMillis(0, nowNanos);
        return election <= ELECTION_MILLIS_ALLOWED
                ? 0
                : Math.min(ELECTIONS_WAITED * election, ElectionTiming.MILLIS_MAX);
    }

    /** The lasting delay of a message that waits for no disk. */
    public long contactMillis(long nowNanos) {
        return stalls.recurringMillis(nowNanos) + heartbeatReplies.recurringMillis(nowNanos);
    }

    /** The lasting delay of an fsync. */
    public long syncMillis(long nowNanos) {
        return syncs.recurringMillis(nowNanos);
    }

    /**
     * The expected duration of an election, if the disks of other members are no faster than this one's.
     *
     * @param writingMillis the duration so far of a write of the vote that is in progress
     */
    long electionMillis(long writingMillis, long nowNanos) {
        long write = Math.max(
                Math.max(writingMillis, voteWrites.longestMillis(nowNanos)), SYNCS_OF_A_WRITE * syncMillis(nowNanos));
        long reply = Math.max(voteReplies.longestMillis(nowNanos), entryReplies.recurringMillis(nowNanos));
        return write + Math.max(WRITES_OF_A_VOTER * write, reply) + contactMillis(nowNanos);
    }
}
