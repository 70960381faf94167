package dev.balsa.raft.jraft.rpc;

import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * A FIFO queue of frames for a connection's loop. Thread-safe: many threads add, and the loop takes.
 *
 * <p>It is a Treiber stack that is reversed when it is drained: adding is one compare-and-set, and a burst from many
 * threads costs one flush.
 */
final class FrameQueue {
    private final AtomicReference<@Nullable Outgoing> top = new AtomicReference<>();
    private final AtomicLong waitingBytes = new AtomicLong();
    /** True if a drain is scheduled on the loop. */
    private final AtomicBoolean announced = new AtomicBoolean();

    /** @return whether the queue was empty */
    boolean add(Outgoing frame) {
        waitingBytes.addAndGet(frame.frameBytes());
        Outgoing before;
        do {
            before = top.get();
            frame.next = before;
        } while (!top.compareAndSet(before, frame));
        return before == null;
    }

    /** Schedules {@code drain}, which calls {@link #takeAll}, on {@code loop}, unless it is already scheduled. */
    void announce(Executor loop, Runnable drain) {
        if (announced.compareAndSet(false, true)) {
            loop.execute(drain);
        }
    }

    /** @return the frames in order, linked by {@code next}; their bytes still count until {@link #left} */
    @Nullable
    Outgoing takeAll() {
        announced.set(false);
        Outgoing stack = top.getAndSet(null);
        Outgoing ordered = null;
        while (stack != null) {
            Outgoing below = stack.next;
            stack.next = ordered;
            ordered = stack;
            stack = below;
        }
        return ordered;
    }

    /** Records that frames with this many bytes have been written or dropped. */
    void left(long bytes) {
        waitingBytes.addAndGet(-bytes);
    }

    /** Bytes of frames that were added and are neither written nor dropped. */
    long waitingBytes() {
        return waitingBytes.get();
    }
}
