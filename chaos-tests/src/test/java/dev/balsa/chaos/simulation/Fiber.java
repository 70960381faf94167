package dev.balsa.chaos.simulation;

import java.util.concurrent.Semaphore;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Runs blocking code in a simulation, on a thread that runs only while the simulation's thread waits for it. */
final class Fiber {
    private final Semaphore its = new Semaphore(0);
    private final Semaphore ours = new Semaphore(0);
    private BooleanSupplier due = () -> true;
    private boolean ended;
    private boolean killed;
    private @Nullable Throwable failure;

    @FunctionalInterface
    interface Body {
        void run() throws Exception;
    }

    /** The body starts at the first {@link #goOn}. */
    Fiber(Body body) {
        Thread.ofVirtual().start(() -> {
            its.acquireUninterruptibly();
            try {
                body.run();
            } catch (InterruptedException killing) {
                // The simulated process has crashed.
            } catch (Exception | AssertionError e) {
                failure = e;
            } finally {
                ended = true;
                ours.release();
            }
        });
    }

    /** Runs the body until it waits for a condition that is false. Returns whether it has more work. */
    boolean goOn() {
        if (!ended && (killed || due.getAsBoolean())) {
            its.release();
            ours.acquireUninterruptibly();
        }
        if (failure != null) {
            throw new AssertionError(failure);
        }
        return !ended;
    }

    /** Terminates the body at its current wait. */
    void kill() {
        killed = true;
        boolean _ = goOn();
    }

    /** Called by the body. */
    void await(BooleanSupplier until) throws InterruptedException {
        if (!killed && !until.getAsBoolean()) {
            due = until;
            ours.release();
            its.acquireUninterruptibly();
        }
        if (killed) {
            throw new InterruptedException();
        }
    }
}
