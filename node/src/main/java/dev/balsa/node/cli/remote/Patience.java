package dev.balsa.node.cli.remote;

import java.util.function.BooleanSupplier;

/** Looks again and again whether a cluster has come to something. Functions. */
public final class Patience {
    private static final int LOOK_MILLIS = 300;

    private Patience() {}

    /** Returns whether it came to that in time. */
    public static boolean until(long untilNanos, BooleanSupplier is) throws InterruptedException {
        while (!is.getAsBoolean()) {
            if (System.nanoTime() - untilNanos > 0) {
                return false;
            }
            Thread.sleep(LOOK_MILLIS);
        }
        return true;
    }
}
