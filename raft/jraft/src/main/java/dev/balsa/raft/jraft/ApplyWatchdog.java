package dev.balsa.raft.jraft;

import org.jspecify.annotations.Nullable;

/**
 * Detects a replica that has stopped applying entries. After an exception, JRaft's queues only log it and continue
 * without the entries that they held, so the stall would otherwise go unnoticed. Time is counted in ticks of this
 * process, so a pause of the process does not count as a stall.
 *
 * <p>Owned by the host's clock.
 */
final class ApplyWatchdog {
    /** The period of the host's clock. */
    static final int TICK_MILLIS = 100;

    private final long stallTicksMax;
    private long appliedBefore = -1;
    private long handedBefore = -1;
    private long movedAt;

    ApplyWatchdog(long stallTicksMax) {
        this.stallTicksMax = stallTicksMax;
    }

    /**
     * @param handed the newest entry passed to the state machine; JRaft counts a range as applied only when all of it
     *     is, and the replay at startup is one range
     * @param lost whether there are pending proposals that are not in the log
     * @return a description of the stall, or null if there is none
     */
    @Nullable
    String check(long tick, long committed, long applied, long handed, boolean lost) {
        if (applied != appliedBefore || handed != handedBefore || (committed <= applied && !lost)) {
            appliedBefore = applied;
            handedBefore = handed;
            movedAt = tick;
            return null;
        }
        if (tick - movedAt <= stallTicksMax) {
            return null;
        }
        return "no entry was applied for " + (tick - movedAt) * TICK_MILLIS + " ms: applied " + applied
                + ", committed "
                + committed + (lost ? ", and pending proposals are missing from the log" : "");
    }
}
