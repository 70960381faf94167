package dev.balsa.raft.jraft.timing;

import dev.balsa.raft.Slowness;

/**
 * The delays that a process measures for all of its groups. Replies count also if they arrive after their timeout.
 * Thread-safe.
 *
 * @param syncs the fsyncs of logs and votes
 * @param stalls the lateness of a timer whose thread waits for nothing but a processor
 * @param voteWrites the writes of a term and vote, which take two fsyncs
 * @param voteReplies the replies to RequestVote and PreVote, which include the voter's writes
 * @param entryReplies the replies to entries, which include the follower's fsync
 * @param heartbeatReplies the replies to heartbeats, which wait for no disk
 */
public record HostDelays(
        RecentDelays syncs,
        RecentDelays stalls,
        RecentDelays voteWrites,
        RecentDelays voteReplies,
        RecentDelays entryReplies,
        RecentDelays heartbeatReplies) {
    /** A voter stores the term, and then its vote. */
    private static final int WRITES_OF_A_VOTER = 2;

    static final int SYNCS_OF_A_WRITE = 2;

    public HostDelays() {
        this(
                new RecentDelays(),
                new RecentDelays(),
                new RecentDelays(),
                new RecentDelays(),
                new RecentDelays(),
                new RecentDelays());
    }

    public Slowness slowness(long nowNanos) {
        return new Slowness(
                syncs.recurringMillis(nowNanos),
                stalls.recurringMillis(nowNanos),
                heartbeatReplies.recurringMillis(nowNanos),
                electionMillis(nowNanos));
    }

    /** The lasting delay of a message that waits for no disk. */
    public long contactMillis(long nowNanos) {
        return stalls.recurringMillis(nowNanos) + heartbeatReplies.recurringMillis(nowNanos);
    }

    /** The expected duration of an election, if the disks of other members are no faster than this one's. */
    public long electionMillis(long nowNanos) {
        return electionMillis(0, nowNanos);
    }

    /** @param writingMillis the duration so far of a write of the vote that is in progress */
    long electionMillis(long writingMillis, long nowNanos) {
        long write = Math.max(
                Math.max(writingMillis, voteWrites.longestMillis(nowNanos)),
                SYNCS_OF_A_WRITE * syncs.recurringMillis(nowNanos));
        long reply = Math.max(voteReplies.longestMillis(nowNanos), entryReplies.recurringMillis(nowNanos));
        return write + Math.max(WRITES_OF_A_VOTER * write, reply) + contactMillis(nowNanos);
    }
}
