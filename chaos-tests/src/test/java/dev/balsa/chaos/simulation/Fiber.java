package dev.balsa.chaos.simulation;

import java.util.concurrent.Semaphore;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Code that blocks, within a simulation: it has a thread, which runs only while the simulation's own waits for it. */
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

    /** It begins at the first {@link #goOn}. */
    Fiber(Body body) {
        Thread.ofVirtual().start(() -> {
            its.acquireUninterruptibly();
            try {
                body.run();
            } catch (InterruptedException killing) {
                // Its process is gone.
            } catch (Exception | AssertionError e) {
                failure = e;
            } finally {
                ended = true;
                ours.release();
            }
        });
    }

    /** Lets it run until it waits for something that is not so; returns whether it has more to do. */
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

    /** Ends it where it waits. */
    void kill() {
        killed = true;
        boolean _ = goOn();
    }

    /** Called by its body. */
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
