package dev.balsa.proxy.task;

/** The monotonic clock and the timers of an event loop, or of a simulation. Tasks run on the caller's thread. */
public interface LoopClock {
    long nanos();

    /** Runs the task later; with a delay of 0, as soon as the current task has ended. */
    void schedule(long delayMillis, Runnable task);
}
