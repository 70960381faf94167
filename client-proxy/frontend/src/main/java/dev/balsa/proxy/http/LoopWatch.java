package dev.balsa.proxy.http;

import dev.balsa.proxy.latency.LatencyBuckets;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.EventExecutorGroup;
import io.netty.util.concurrent.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A watchdog for the event loops that serve clients. Each loop is given a no-op task a second after it has run the
 * previous one. Thread-safe: each counter has a single writer.
 */
final class LoopWatch implements AutoCloseable {
    private static final int PERIOD_MILLIS = 1_000;
    /** Far longer than any command takes, because a failed liveness probe may kill the process. */
    private static final int STUCK_SECONDS = 30;

    private final LongSupplier nanos;
    private final List<Beat> beats = new ArrayList<>();
    private final LatencyBuckets delays = new LatencyBuckets();
    private final Future<?> timer;

    /** The heartbeat task of one event loop. Submitted by the watching thread and run by the loop. */
    private final class Beat implements Runnable {
        private final EventExecutor loop;
        private volatile long sentNanos;
        private volatile boolean waiting;

        Beat(EventExecutor loop) {
            this.loop = loop;
        }

        void send() {
            if (!waiting) {
                sentNanos = nanos.getAsLong();
                waiting = true;
                try {
                    loop.execute(this);
                } catch (RejectedExecutionException _) {
                    // The process is shutting down.
                    waiting = false;
                }
            }
        }

        @Override
        public void run() {
            delays.record(nanos.getAsLong() - sentNanos);
            waiting = false;
        }

        long heldNanos() {
            long sent = sentNanos;
            return waiting ? nanos.getAsLong() - sent : 0;
        }
    }

    /** @param watching the thread that submits the tasks */
    LoopWatch(EventExecutorGroup loops, EventExecutor watching) {
        this(loops, watching, System::nanoTime);
    }

    LoopWatch(EventExecutorGroup loops, EventExecutor watching, LongSupplier nanos) {
        this.nanos = nanos;
        loops.forEach(loop -> beats.add(new Beat(loop)));
        timer = watching.scheduleWithFixedDelay(
                () -> beats.forEach(Beat::send), 0, PERIOD_MILLIS, TimeUnit.MILLISECONDS);
    }

    /** Returns a one-sentence description of a stalled event loop, or null if all are running. */
    @Nullable
    String stuck() {
        for (int i = 0; i < beats.size(); i++) {
            long seconds = TimeUnit.NANOSECONDS.toSeconds(beats.get(i).heldNanos());
            if (seconds >= STUCK_SECONDS) {
                return "event loop " + (i + 1) + " of " + beats.size() + " has been stalled for " + seconds + " s";
            }
        }
        return null;
    }

    /** The distribution of the tasks' queueing delays. */
    LatencyBuckets delays() {
        return delays;
    }

    @Override
    public void close() {
        timer.cancel(false);
    }
}
