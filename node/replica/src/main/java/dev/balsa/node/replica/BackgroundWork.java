package dev.balsa.node.replica;

import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** Long work on the state of a replica, which its {@link WorkScheduler} runs in steps. */
interface BackgroundWork {
    /** The share of the loop that work may take. */
    enum Priority {
        /** All idle time, and up to half of a busy loop. */
        HIGH,
        /** A quarter of an idle loop, and up to a third of a busy one. */
        NORMAL,
        /** A quarter of an idle loop, and a few percent of a busy one. */
        LOW
    }

    /** Must be cheap, because it is called after each entry. */
    boolean hasWork();

    /** Does a part of the work, in well under a millisecond where possible. The keyspace is at the log time. */
    void step();

    default Priority priority() {
        return Priority.HIGH;
    }

    /** Returns whether the next entry must wait for {@link #catchUp}, which slows writers to the pace of the work. */
    default boolean holdsBackWrites() {
        return false;
    }

    default void catchUp() {
        step();
    }

    static BackgroundWork of(BooleanSupplier hasWork, Runnable step) {
        return of(hasWork, step, () -> Priority.HIGH);
    }

    static BackgroundWork of(BooleanSupplier hasWork, Runnable step, Supplier<Priority> priority) {
        return new BackgroundWork() {
            @Override
            public Priority priority() {
                return priority.get();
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
