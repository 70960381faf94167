package dev.balsa.node.replica;

import java.util.concurrent.TimeUnit;

/**
 * Spreads the messages of a {@link Window} over the round trip, as TCP pacing does. Without it, a full window is sent
 * in a burst of small messages, and later requests wait until the burst is acknowledged. Owned by the group's loop.
 */
final class Pacer {
    private final GroupContext group;
    private final Runnable onDue;
    private long sentNanos;
    private boolean timerSet;

    /** @param onDue called when a message that was held back may be sent */
    Pacer(GroupContext group, Runnable onDue) {
        this.group = group;
        this.onDue = onDue;
        this.sentNanos = group.runner.nanos() - TimeUnit.MINUTES.toNanos(1);
    }

    /** Returns whether the caller may send now, and records that it does. Otherwise schedules the callback. */
    boolean trySend(long gapNanos) {
        long now = group.runner.nanos();
        long wait = gapNanos - (now - sentNanos);
        if (gapNanos == 0 || wait <= 0) {
            sentNanos = now;
            return true;
        }
        if (!timerSet) {
            timerSet = true;
            var _ = group.loop.schedule(
                    () -> {
                        timerSet = false;
                        onDue.run();
                    },
                    wait,
                    TimeUnit.NANOSECONDS);
        }
        return false;
    }
}
