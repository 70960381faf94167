package dev.balsa.raft.jraft.rpc;

import java.util.ArrayDeque;

/**
 * Lets a thread that has work of several groups for another wake it once, when all of it is there. Woken for the first
 * piece, the other would pay a message or an fdatasync for that one alone. Each thread has its own.
 */
public final class Wakeups implements AutoCloseable {
    private static final ThreadLocal<Wakeups> OWN = ThreadLocal.withInitial(Wakeups::new);

    private final ArrayDeque<Runnable> due = new ArrayDeque<>();
    private boolean held;

    private Wakeups() {}

    /** Keeps this thread's wake-ups back until {@link #close}. Meanwhile it must not wait for those it wakes. */
    public static Wakeups hold() {
        Wakeups own = OWN.get();
        own.held = true;
        return own;
    }

    /**
     * Runs {@code wakeup} now, or once at the end of this thread's hold. The thread may hang before that, so other
     * threads must not leave their own wake-ups to this one.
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
