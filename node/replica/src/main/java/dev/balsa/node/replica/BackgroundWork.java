package dev.balsa.node.replica;

import java.util.function.BooleanSupplier;

/** Long work on the state of a replica, which its {@link WorkScheduler} runs in steps. */
interface BackgroundWork {
    /** Must be cheap, because it is called after each entry. */
    boolean hasWork();

    /** Does a part of the work, in well under a millisecond where possible. The keyspace is at the log time. */
    void step();

    /** Returns whether the work may leave an otherwise idle loop idle for most of the time. */
    default boolean isPaced() {
        return false;
    }

    /** Returns whether the next entry must wait for {@link #catchUp}, which slows writers to the pace of the work. */
    default boolean holdsBackWrites() {
        return false;
    }

    default void catchUp() {
        step();
    }

    static BackgroundWork of(BooleanSupplier hasWork, Runnable step) {
        return of(hasWork, step, false);
    }

    static BackgroundWork paced(BooleanSupplier hasWork, Runnable step) {
        return of(hasWork, step, true);
    }

    private static BackgroundWork of(BooleanSupplier hasWork, Runnable step, boolean paced) {
        return new BackgroundWork() {
            @Override
            public boolean isPaced() {
                return paced;
            }

            @Override
            public boolean hasWork() {
                return hasWork.getAsBoolean();
            }

            @Override
            public void step() {
                step.run();
            }
        };
    }
}
