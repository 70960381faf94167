package dev.balsa.chaos.simulation.watch;

import dev.balsa.chaos.simulation.runtime.Scheduler;

/** A check has failed. The message says all there is to say. */
public final class Violation extends AssertionError {
    private static final long serialVersionUID = 1;

    public Violation(String message) {
        super(message);
    }

    /** Ends the run from within the product, which could catch an exception. */
    public static void report(String message) {
        Scheduler.current().fail(new Violation(message));
    }
}
