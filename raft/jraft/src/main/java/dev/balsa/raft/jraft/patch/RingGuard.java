package dev.balsa.raft.jraft.patch;

import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.storage.LogManager;
import com.lmax.disruptor.EventHandler;
import com.lmax.disruptor.RingBuffer;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Wraps the event handler of one of JRaft's Disruptor threads.
 *
 * <p>If the handler throws, JRaft only logs the exception: the event is lost, and any thread waiting for it hangs. This
 * guard completes the waiter with an error and reports the exception. That happens on every vote after a failed append:
 * the vote asks the log's thread for the last entry on disk, which JRaft no longer knows, and the voting thread would
 * wait forever.
 *
 * <p>Another thread may handle the events ({@link #help}). JRaft's thread then need not be woken, and skips those
 * events when it next runs.
 *
 * <p>Thread-safe: a lock (the turn) lets one thread at a time handle events.
 */
final class RingGuard implements EventHandler<Object> {
    private static final long UNKNOWN = -1;
    private static final int AVERAGED = 8;

    private final RingBuffer<?> ring;
    private final EventHandler<Object> handler;
    private final Function<Object, @Nullable Object> closureOf;
    private final Consumer<Throwable> thrown;
    private final LongSupplier nanos;
    private final ReentrantLock turn = new ReentrantLock();
    /** The last handled event. Unknown until JRaft's thread first enters the guard, as it may be handling one. */
    private long handled = UNKNOWN;

    private volatile long averageNanos;
    private long steps;
    /** Odd while an event is being handled. */
    private volatile long progress;

    private long progressBefore;
    private int looks;

    /**
     * @param closureOf returns the closure that waits for an event, or null
     * @param thrown called with each exception of the handler
     */
    RingGuard(
            RingBuffer<?> ring,
            EventHandler<Object> handler,
            Function<Object, @Nullable Object> closureOf,
            Consumer<Throwable> thrown) {
        this(ring, handler, closureOf, thrown, System::nanoTime);
    }

    /** @param nanos a clock */
    RingGuard(
            RingBuffer<?> ring,
            EventHandler<Object> handler,
            Function<Object, @Nullable Object> closureOf,
            Consumer<Throwable> thrown,
            LongSupplier nanos) {
        this.ring = ring;
        this.handler = handler;
        this.closureOf = closureOf;
        this.thrown = thrown;
        this.nanos = nanos;
    }

    @Override
    public void onEvent(Object event, long sequence, boolean endOfBatch) throws Exception {
        turn.lock();
        try {
            if (sequence > handled) {
                handled = sequence;
                handle(event, sequence, endOfBatch);
            }
        } finally {
            turn.unlock();
        }
    }

    /** Selects the events that a thread other than JRaft's may handle. */
    @FunctionalInterface
    interface Allowed {
        boolean test(Object event);
    }

    /**
     * Handles the ring's events on the caller's thread. Returns false if any are left for JRaft's thread.
     *
     * @throws IllegalStateException wrapping an exception of the handler
     */
    boolean help(Allowed allowed) {
        if (!turn.tryLock()) {
            return false;
        }
        try {
            if (handled == UNKNOWN) {
                return false;
            }
            long next = handled + 1;
            while (isPublished(next)) {
                if (!allowed.test(ring.get(next))) {
                    return false;
                }
                handled = next;
                handle(ring.get(next), next, !isPublished(next + 1));
                next++;
            }
            return true;
        } catch (Exception e) {
            throw new IllegalStateException(e);
        } finally {
            turn.unlock();
        }
    }

    /**
     * Begins the caller's turn, which {@link #endTurn} ends. Returns false if another thread has the turn, or JRaft's
     * thread has not entered the guard yet.
     */
    boolean tryTurn() {
        if (!turn.tryLock()) {
            return false;
        }
        if (handled == UNKNOWN) {
            turn.unlock();
            return false;
        }
        progress = ++steps;
        return true;
    }

    /** The {@code i}-th pending event, counting from 0; null if there are fewer. Requires the turn. */
    @Nullable
    Object waiting(int i) {
        long sequence = handled + 1 + i;
        return isPublished(sequence) ? ring.get(sequence) : null;
    }

    /** Handles the next events as one batch. May be called once per turn. */
    void handleNext(int count) throws Exception {
        progress = ++steps;
        for (int i = 1; i <= count; i++) {
            handled++;
            handle(ring.get(handled), handled, i == count);
        }
    }

    void endTurn() {
        if ((steps & 1) == 1) {
            progress = ++steps;
        }
        turn.unlock();
    }

    @SuppressWarnings("deprecation") // Disruptor has no other non-blocking check.
    private boolean isPublished(long sequence) {
        return ring.isPublished(sequence);
    }

    private void handle(Object event, long sequence, boolean endOfBatch) throws Exception {
        // Read it first, because the handler clears the event.
        Object waiting = closureOf.apply(event);
        progress = ++steps;
        long began = nanos.getAsLong();
        try {
            handler.onEvent(event, sequence, endOfBatch);
            if (endOfBatch) {
                long before = averageNanos;
                averageNanos = before + (nanos.getAsLong() - began - before) / AVERAGED;
            }
        } catch (Throwable t) {
            if (waiting instanceof LogManager.StableClosure closure && closure.getEntries() == null) {
                closure.run(new Status(RaftError.EIO, "%s", t));
            }
            thrown.accept(t);
            throw t;
        } finally {
            progress = ++steps;
        }
    }

    /** The moving average of the handling time of events that end a batch. */
    long averageNanos() {
        return averageNanos;
    }

    /** Returns the number of consecutive checks, including this one, that found the same event being handled. */
    int stuck() {
        long now = progress;
        looks = (now & 1) == 1 && now == progressBefore ? looks + 1 : 0;
        progressBefore = now;
        return looks;
    }
}
