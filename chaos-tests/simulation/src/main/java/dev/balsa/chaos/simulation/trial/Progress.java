package dev.balsa.chaos.simulation.trial;

import dev.balsa.chaos.simulation.watch.Violation;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** The check of liveness. Stateless. */
public final class Progress {
    private static final int POLL_MILLIS = 100;

    private Progress() {}

    /** Waits until an obstacle is gone, which is when the supplier returns an empty string. */
    public static void await(String goal, int seconds, Supplier<String> obstacle) throws InterruptedException {
        await(goal, seconds, POLL_MILLIS, obstacle);
    }

    public static void await(String goal, int seconds, int pollMillis, Supplier<String> obstacle)
            throws InterruptedException {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
        for (String problem = obstacle.get(); !problem.isEmpty(); problem = obstacle.get()) {
            if (System.nanoTime() - deadline > 0) {
                throw new Violation("no progress: " + goal + " within " + seconds + " s, but " + problem);
            }
            Thread.sleep(pollMillis);
        }
    }
}
