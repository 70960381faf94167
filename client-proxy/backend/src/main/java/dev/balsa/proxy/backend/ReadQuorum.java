package dev.balsa.proxy.backend;

/** The ways in which a local replica can spare a read the round trip of ReadIndex. Thread-safe and cheap. */
public interface ReadQuorum {
    ReadQuorum NONE = new ReadQuorum() {};

    /**
     * A follower's statement that it was still in a term after a read had arrived. It is the same proof as a reply in a
     * ReadIndex round.
     */
    record Witness(String member, long term) {
        public static final Witness NONE = new Witness("", 0);

        /** Sent in place of a group ID: the follower checks its statements about all groups for every read. */
        public static final String ALL_GROUPS = "ALL";
    }

    /** On a follower: returns its statement for the reads that have arrived so far. */
    default Witness witness() {
        return Witness.NONE;
    }

    /** On the leader: returns whether it forms a quorum together with the follower. */
    default boolean isConfirmedBy(Witness follower) {
        return false;
    }

    /** Returns whether this follower expects to serve reads itself. The call also asks for a lease. */
    default boolean hasReplicaLease() {
        return false;
    }
}
