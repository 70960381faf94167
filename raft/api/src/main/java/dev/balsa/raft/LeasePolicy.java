package dev.balsa.raft;

/**
 * The leases that the replicas of a process use. Members may differ in their policies without harm, because every
 * lease carries its own duration.
 *
 * @param millis the time for which a voter promises to let no later leader commit
 */
public record LeasePolicy(Mode mode, int millis) {
    /** A process that has restarted assumes that it made a promise of this duration. */
    public static final int MILLIS_MAX = 1_000;

    public static final LeasePolicy NONE = new LeasePolicy(Mode.QUORUM, 0);

    /** The replicas that may read without a round trip. */
    public enum Mode {
        QUORUM,
        LEADER_LEASE,
        REPLICA_LEASE
    }

    public LeasePolicy {
        if (millis < 0 || millis > MILLIS_MAX) {
            throw new IllegalArgumentException("a lease of " + millis + " ms");
        }
    }
}
