package dev.balsa.raft.jraft.timing;

import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Measures how late a timer runs. The causes are a lack of processor time, garbage collection and swapping. Owned by
 * the timer's thread, whose other tasks must not block.
 */
public final class StallProbe implements Runnable {
    /** Not a multiple of 100 ms, which is the period of a container's processor quota. */
    private static final long PERIOD_NANOS = TimeUnit.MILLISECONDS.toNanos(130);

    private final HostDelays delays;
    private long lastNanos = System.nanoTime();

    private StallProbe(HostDelays delays) {
        this.delays = delays;
    }

    public static void start(ScheduledExecutorService timer, HostDelays delays) {
        var _ = timer.scheduleWithFixedDelay(new StallProbe(delays), PERIOD_NANOS, PERIOD_NANOS, TimeUnit.NANOSECONDS);
    }

    @Override
    public void run() {
        long now = System.nanoTime();
        delays.onStalled(now - lastNanos - PERIOD_NANOS, now);
        lastNanos = now;
    }
}
