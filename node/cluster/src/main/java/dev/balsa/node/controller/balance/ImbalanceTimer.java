package dev.balsa.node.controller.balance;

import java.util.concurrent.TimeUnit;

/**
 * Delays a remedy until an imbalance has lasted for some time. If the imbalance remains at the next check, the remedy
 * has not helped, and the delay doubles, up to a day. Used by one thread at a time.
 */
final class ImbalanceTimer {
    private static final long WAIT_MAX_SECONDS = TimeUnit.DAYS.toSeconds(1);
    private static final int DOUBLINGS_MAX = 20;
    /** Leadership transfers are cheap, so their delay is shorter by this factor. */
    private static final int LEADERS_SOONER = 10;

    private Class<?> kind = Remedy.None.class;
    private long sinceSeconds;
    private int inVain;

    /**
     * Returns the seconds until the remedy is due; 0 if it is due now.
     *
     * @param now a monotonic clock, in seconds
     * @param afterSeconds the initial delay for moving replicas and slots
     */
    long left(Remedy remedy, long now, long afterSeconds) {
        if (remedy.getClass() != kind) {
            kind = remedy.getClass();
            sinceSeconds = now;
        }
        if (remedy instanceof Remedy.None) {
            inVain = 0;
        }
        long first = remedy instanceof Remedy.Lead ? afterSeconds / LEADERS_SOONER : afterSeconds;
        return Math.max(0, Math.max(first, Math.min(WAIT_MAX_SECONDS, first << inVain)) - (now - sinceSeconds));
    }

    /** Records that the remedy was applied. */
    void tried() {
        inVain = Math.min(DOUBLINGS_MAX, inVain + 1);
        interrupted();
    }

    /** Restarts the timer because the current load is unknown. */
    void interrupted() {
        kind = Remedy.None.class;
    }
}
