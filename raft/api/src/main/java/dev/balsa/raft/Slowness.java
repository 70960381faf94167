package dev.balsa.raft;

/**
 * The lasting delays of a process, in milliseconds. Immutable.
 *
 * @param syncMillis the usual duration of an fsync
 * @param starvedMillis the usual time that a thread waits for a processor
 * @param roundTripMillis the longest round trip to a follower, without queues and disks
 * @param extraWaitMillis the time by which these delays can prolong an election; 0 unless that is seconds. Whatever
 *     waits for a leader adds it to its timeout
 */
public record Slowness(long syncMillis, long starvedMillis, long roundTripMillis, long extraWaitMillis) {
    public static final Slowness NONE = new Slowness(0, 0, 0, 0);
}
