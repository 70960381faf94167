package dev.balsa.node.controller.balance;

import java.util.concurrent.TimeUnit;

/**
 * When a remedy is due: after what is uneven has been so for some time. If it is uneven again at the next look, the
 * remedy has not helped, and the next one waits twice as long, up to a day. Used by one thread at a time.
 */
final class ImbalanceTimer {
    private static final long WAIT_MAX_SECONDS = TimeUnit.DAYS.toSeconds(1);
    private static final int DOUBLINGS_MAX = 20;
    /** Leaders cost nothing, and wait so much less. */
    private static final int LEADERS_SOONER = 10;

    private Class<?> kind = Remedy.None.class;
    private long sinceSeconds;
    private int inVain;

    /**
     * In how many seconds it is due; 0: now.
     *
     * @param now seconds of a running clock
     * @param afterSeconds how long replicas and slots wait at first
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

    /** It was done. */
    void tried() {
        inVain = Math.min(DOUBLINGS_MAX, inVain + 1);
        interrupted();
    }

    /** Nobody knows how things are: the time begins anew. */
    void interrupted() {
        kind = Remedy.None.class;
    }
}
