package dev.balsa.proxy.backend;

/** The known leader of each group. Links report leader changes here. Thread-safe. */
public interface LeaderSource {
    /** Cluster address {@code host:port} of the group's leader, empty if none is known. Called for every request. */
    String leaderAddress(int group);

    /** Returns whether this process is the group's leader. */
    default boolean leadsHere(int group) {
        return false;
    }

    /** Returns the statement of the group's local follower, for the reads that it forwards. */
    default ReadQuorum.Witness witness(int group) {
        return ReadQuorum.Witness.NONE;
    }

    /** Reports a MOVED reply that names {@code address} as the group's leader. */
    void moved(int group, String address);

    /** Reports that the node at {@code address} may have a newer slot assignment. */
    default void slotsDiffer(String address) {}

    /** Reports that the presumed leader at {@code address} is unreachable or is no longer the leader. */
    void suspect(int group, String address);
}
