package dev.balsa.raft.jraft.patch;

import com.alipay.sofa.jraft.storage.LogManager.StableClosure;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Decides which thread writes the log of a sole voter. If the disk is faster than waking another thread and being woken
 * by it, the proposing thread writes, and the clients' next commands accumulate meanwhile. With a slower disk JRaft's
 * thread writes, so that reads do not wait for the disk. In a group of several members the proposing thread never
 * writes, so that a leader whose disk hangs can still serve on the followers' writes.
 *
 * <p>Owned by the proposing thread; {@link #isHere} may be called from any thread.
 */
final class LogWriter {
    private static final long SHORT_NANOS = 300_000;

    private final RingGuard ring;
    private final Function<Object, @Nullable Object> closureOf;
    private final Consumer<Throwable> lost;
    private @Nullable RingSignal signal;
    private volatile @Nullable Thread here;

    /** @param lost called with an exception that caused entries to be lost */
    LogWriter(RingGuard ring, Function<Object, @Nullable Object> closureOf, Consumer<Throwable> lost) {
        this.ring = ring;
        this.closureOf = closureOf;
        this.lost = lost;
    }

    void signal(RingSignal wakes) {
        signal = wakes;
    }

    /** Returns whether the current thread will itself write the entries that it has just published to the ring. */
    boolean isHere() {
        return Thread.currentThread() == here;
    }

    /** Runs {@code append}, which puts entries into the ring, and writes them if the disk is fast. */
    void write(Runnable append) {
        if (ring.averageNanos() > SHORT_NANOS) {
            append.run();
            return;
        }
        here = Thread.currentThread();
        boolean written = false;
        try {
            append.run();
            here = null;
            written = writeHere();
        } finally {
            here = null;
            if (!written) {
                Objects.requireNonNull(signal).wake();
            }
        }
    }

    private boolean writeHere() {
        try {
            return ring.help(this::hasEntries);
        } catch (IllegalStateException e) {
            lost.accept(e);
            return true;
        }
    }

    private boolean hasEntries(Object event) {
        return closureOf.apply(event) instanceof StableClosure closure
                && closure.getEntries() != null
                && !closure.getEntries().isEmpty();
    }
}
