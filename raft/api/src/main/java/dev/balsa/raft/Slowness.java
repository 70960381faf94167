package dev.balsa.raft;

/**
 * The delays that a process has measured repeatedly in the last minute, in milliseconds. Delays that are too short to
 * matter count as 0. Immutable.
 *
 * @param syncMillis the duration of an fsync
 * @param starvedMillis the time that a thread was ready to run, but did not
 * @param replyMillis the time that other members took to answer a heartbeat
 * @param electionMillis the time that such delays add to an election
 */
public record Slowness(long syncMillis, long starvedMillis, long replyMillis, long electionMillis) {
    public static final Slowness NONE = new Slowness(0, 0, 0, 0);
}
