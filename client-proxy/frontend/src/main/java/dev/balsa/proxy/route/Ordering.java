package dev.balsa.proxy.route;

/**
 * How a request relates to the earlier requests of its connection to the same group.
 *
 * @param followsWrite whether a write may be in flight
 * @param followsRead whether a read may be in flight
 * @param isReadOnly whether it is a read of a READONLY session
 * @param isLeased whether it goes to the local follower, which has a lease, instead of the leader
 */
public record Ordering(boolean followsWrite, boolean followsRead, boolean isReadOnly, boolean isLeased) {
    static final Ordering NONE = new Ordering(false, false, false, false);
}
