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
 * Stands between one of JRaft's threads and the code that handles its events.
 *
 * <p>What that code throws JRaft only logs: the event is lost, and with it whoever waits for its end. So this one ends
 * the waiting, and tells. After a failed append that is what happens to each vote: it asks the log's thread for the last
 * entry on the disk, JRaft has forgotten which one that is, and the thread that votes would wait for ever.
 *
 * <p>Another thread may handle the events ({@link #help}): then JRaft's need not be woken for them, and passes over them
 * when it comes.
 *
 * <p>Thread-safe: one thread at a time has its turn.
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
    /** The last event that has been handled; unknown until JRaft's thread has come by, which may still be at one. */
    private long handled = UNKNOWN;

    private volatile long averageNanos;
    private long steps;
    /** Odd while an event is handled. */
    private volatile long progress;

    private long progressBefore;
    private int looks;

    /**
     * @param closureOf who waits for an event, null if nobody does
     * @param thrown hears of what was thrown
     */
    RingGuard(RingBuffer<?> ring, EventHandler<Object> handler, Function<Object, @Nullable Object> closureOf,
            Consumer<Throwable> thrown) {
        this(ring, handler, closureOf, thrown, System::nanoTime);
    }

    /** @param nanos a clock */
    RingGuard(RingBuffer<?> ring, EventHandler<Object> handler, Function<Object, @Nullable Object> closureOf,
            Consumer<Throwable> thrown, LongSupplier nanos) {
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

    /** What a thread may handle that is not JRaft's. */
    @FunctionalInterface
    interface Allowed {
        boolean test(Object event);
    }

    /**
     * Handles what is in the ring on the caller's thread; false if something is left there for JRaft's.
     *
     * @throws IllegalStateException for what the handling threw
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
     * Begins the caller's turn, which {@link #endTurn} ends. False if another thread is at it, or JRaft's has not come
     * by yet.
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

    /** The {@code i}-th event that waits, from 0 on; null if there are fewer. In the caller's turn. */
    @Nullable Object waiting(int i) {
        long sequence = handled + 1 + i;
        return isPublished(sequence) ? ring.get(sequence) : null;
    }

    /** Handles the next events as one batch. Once in the caller's turn. */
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

    @SuppressWarnings("deprecation") // Disruptor has no other way to ask without waiting.
    private boolean isPublished(long sequence) {
        return ring.isPublished(sequence);
    }

    private void handle(Object event, long sequence, boolean endOfBatch) throws Exception {
        // Before: the handler empties the event first.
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

    /** How long the last events took, those that end a batch. */
    long averageNanos() {
        return averageNanos;
    }

    /** For how many looks in a row, this one included, the thread has been with the same event. */
    int stuck() {
        long now = progress;
        looks = (now & 1) == 1 && now == progressBefore ? looks + 1 : 0;
        progressBefore = now;
        return looks;
    }
}
