package dev.balsa.raft.jraft.timing;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntSupplier;

/**
 * The timeouts of one replica. Each is the configured election timeout until measured delays come near it, and returns
 * to that a minute after they have ended. Only liveness depends on them: leases rest on promises. Thread-safe.
 */
public final class ElectionTiming {
    /** The limit of every extension. */
    public static final int MILLIS_MAX = 60_000;

    /** The ratio of a timeout's extension to the delay behind it, because later delays can be longer. */
    private static final int MARGIN = 4;

    private static final int ELECTION_MARGIN = 2;
    /** The part of the election timeout that a delay must exceed to extend the leader's timeout. */
    private static final int USUAL_DELAYS_PER_TIMEOUT = 8;
    /** A follower has no measure of a new leader's heartbeats until this many election durations have passed. */
    private static final int SETTLING_ELECTIONS = 2;
    /** A silence that exceeds this time and twice the timeout is an outage, not slowness. */
    private static final int OUTAGE_MILLIS = 3_000;

    private final HostDelays host;
    private final IntSupplier configuredMillis;
    private final RecentDelays silences = new RecentDelays();

    private final AtomicInteger votesAwaited = new AtomicInteger();

    private volatile long answeredNanos = System.nanoTime();
    private volatile long contactNanos;
    private volatile long contactTerm;
    private volatile long storedTerm = Long.MAX_VALUE;
    private volatile boolean writing;
    /** The start of the write in progress, or else the end of the last one. */
    private volatile long writeNanos = System.nanoTime();

    public ElectionTiming(HostDelays host, IntSupplier configuredMillis) {
        this.host = host;
        this.configuredMillis = configuredMillis;
    }

    /** Called with the stored term when the replica opens. */
    public void onOpened(long term) {
        storedTerm = term;
    }

    /** Called before the term and vote are written. */
    public void onVoteWriting(long nowNanos) {
        writeNanos = nowNanos;
        writing = true;
    }

    /** Called after that write, with the term that is stored, also if it has failed. */
    public void onVoteWritten(long term, long nowNanos) {
        host.onVoteWritten(nowNanos - writeNanos, nowNanos);
        storedTerm = term;
        writeNanos = nowNanos;
        writing = false;
    }

    /** Called before a candidate sends RequestVote. */
    public void onVoteRequested() {
        votesAwaited.incrementAndGet();
    }

    /** Called when that request has been answered, or has failed. */
    public void onVoteAnswered(long nowNanos) {
        answeredNanos = nowNanos;
        votesAwaited.decrementAndGet();
    }

    /**
     * Returns whether a candidate may try again, because all voters have answered and a random delay has passed. After
     * a split vote, that delay needs to exceed a round trip, but no sync.
     */
    boolean hasLost(long begunNanos, long randomMillis, long nowNanos) {
        long scale = Math.max(configuredMillis(), MARGIN * host.contactMillis(nowNanos));
        return !writing
                && votesAwaited.get() == 0
                && answeredNanos - begunNanos > 0
                && TimeUnit.NANOSECONDS.toMillis(nowNanos - answeredNanos) >= randomMillis * scale / configuredMillis();
    }

    /** Returns whether the vote file is being written, for which JRaft holds the node's lock. */
    public boolean isWritingVote() {
        return writing;
    }

    /** Returns whether a leader's request would wait for a write of the vote file. */
    public boolean waitsForVote(long leaderTerm) {
        return writing || leaderTerm > storedTerm;
    }

    /** Called when a leader's request arrives. */
    public void onLeaderContact(long term, long nowNanos) {
        if (term != storedTerm) {
            return;
        }
        long millis = TimeUnit.NANOSECONDS.toMillis(nowNanos - contactNanos);
        contactNanos = nowNanos;
        if (term != contactTerm) {
            contactTerm = term;
        } else if (millis > configuredMillis.getAsInt() / 2) {
            long timeout = followerMillis(nowNanos);
            if (millis <= Math.max(OUTAGE_MILLIS, 2 * timeout)) {
                // The timeout grows in steps, so that a few short outages do not delay the next failover by much.
                silences.record(TimeUnit.MILLISECONDS.toNanos(Math.min(millis, timeout)), nowNanos);
            }
        }
    }

    /** The silence of the leader after which a follower campaigns, and supports others that do. */
    public int followerMillis(long nowNanos) {
        int configured = configuredMillis.getAsInt();
        int steady = atLeastConfigured(configured + MARGIN * (silences.recurringMillis(nowNanos) - configured / 2));
        int election = electionMillis(nowNanos);
        boolean settles = writing || millisSinceWrite(nowNanos) < (long) SETTLING_ELECTIONS * election;
        return settles ? Math.max(steady, election) : steady;
    }

    /** The time that a candidate waits for votes. */
    public int electionMillis(long nowNanos) {
        long writingMillis = writing ? millisSinceWrite(nowNanos) : 0;
        return atLeastConfigured(ELECTION_MARGIN * host.electionMillis(writingMillis, nowNanos));
    }

    /** The time that a leader waits for a quorum, for a new member, and for the target of a transfer. */
    public int leaderMillis(long nowNanos) {
        int configured = configuredMillis.getAsInt();
        long unusual = host.contactMillis(nowNanos) - configured / USUAL_DELAYS_PER_TIMEOUT;
        return Math.max(electionMillis(nowNanos), atLeastConfigured(configured + MARGIN * unusual));
    }

    public int configuredMillis() {
        return configuredMillis.getAsInt();
    }

    private long millisSinceWrite(long nowNanos) {
        return TimeUnit.NANOSECONDS.toMillis(nowNanos - writeNanos);
    }

    private int atLeastConfigured(long millis) {
        return (int) Math.max(configuredMillis.getAsInt(), Math.min(millis, MILLIS_MAX));
    }
}
