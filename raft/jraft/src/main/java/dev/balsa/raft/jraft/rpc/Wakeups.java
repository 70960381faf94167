package dev.balsa.raft.jraft.rpc;

import java.util.ArrayDeque;

/**
 * Coalesces wakeups: a thread that queues work of several groups for another thread wakes it once, after all the work
 * is queued. If woken for the first item, the other thread would spend a message or an fdatasync on that item alone.
 * Each thread has its own instance.
 */
public final class Wakeups implements AutoCloseable {
    private static final ThreadLocal<Wakeups> OWN = ThreadLocal.withInitial(Wakeups::new);

    private final ArrayDeque<Runnable> due = new ArrayDeque<>();
    private boolean held;

    private Wakeups() {}

    /** Defers this thread's wakeups until {@link #close}. Meanwhile it must not wait for the threads that it wakes. */
    public static Wakeups hold() {
        Wakeups own = OWN.get();
        own.held = true;
        return own;
    }

    /**
     * Runs {@code wakeup} immediately, or once at the end of this thread's hold. The thread may hang before then, so
     * other threads must not rely on it for their own wakeups.
     */
    public static void wake(Runnable wakeup) {
        Wakeups own = OWN.get();
        if (!own.held) {
            wakeup.run();
        } else if (!own.due.contains(wakeup)) {
            own.due.add(wakeup);
        }
    }

    @Override
    public void close() {
        held = false;
        while (!due.isEmpty()) {
            due.remove().run();
        }
    }
}
