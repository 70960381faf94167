package dev.balsa.raft.jraft;

import org.jspecify.annotations.Nullable;

/**
 * Notices that a replica stands still. JRaft's queues only log an exception and go on without the entries they held, so
 * nothing else would tell. Time is counted in ticks of this process, so a process that was stopped for a while is not
 * blamed for it.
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
     * @param handed the newest entry that the state machine has got: JRaft counts a range as applied when all of it is,
     *     and a replay after a start is one range
     * @param lost whether proposals wait here that are not in the log
     * @return what stands still, null = nothing
     */
    @Nullable String check(long tick, long committed, long applied, long handed, boolean lost) {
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
                + committed + (lost ? ", and proposals wait that are not in the log" : "");
    }
}
