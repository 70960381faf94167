package dev.balsa.raft.jraft.patch;

import com.alipay.sofa.jraft.storage.LogManager.StableClosure;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Decides who writes the log of a replica that is alone. A disk that takes less time than it costs to wake another
 * thread, and to be woken by it, is written by the thread that proposes; clients' next commands gather meanwhile. A
 * slower one is written by JRaft's, so that reads do not wait for it. In a group of several members it always is: a
 * leader whose disk hangs still serves, because the others have written.
 *
 * <p>Owned by the thread that proposes; {@link #isHere} by all.
 */
final class LogWriter {
    private static final long SHORT_NANOS = 300_000;

    private final RingGuard ring;
    private final Function<Object, @Nullable Object> closureOf;
    private final Consumer<Throwable> lost;
    private @Nullable RingSignal signal;
    private volatile @Nullable Thread here;

    /** @param lost hears of an exception that cost entries */
    LogWriter(RingGuard ring, Function<Object, @Nullable Object> closureOf, Consumer<Throwable> lost) {
        this.ring = ring;
        this.closureOf = closureOf;
        this.lost = lost;
    }

    void signal(RingSignal wakes) {
        signal = wakes;
    }

    /** Whether the current thread is going to write what it has just put into the ring. */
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
