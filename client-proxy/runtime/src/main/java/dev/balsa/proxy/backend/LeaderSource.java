package dev.balsa.proxy.backend;

/** Who leads which group, as far as is known, and what the links learn of it. Thread-safe. */
public interface LeaderSource {
    /** Cluster address {@code host:port} of the group's leader, empty if none is known. Called for every request. */
    String leaderAddress(int group);

    /** Whether this process leads the group itself. */
    default boolean leadsHere(int group) {
        return false;
    }

    /** A node answered MOVED: {@code address} leads the group, it says. */
    void moved(int group, String address);

    /** The node at {@code address} may know of slots that have moved. */
    default void slotsDiffer(String address) {}

    /** The node at {@code address}, taken for the group's leader, cannot be reached or leads it no more. */
    void suspect(int group, String address);
}
