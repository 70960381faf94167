package dev.balsa.node.replica;

import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The status of a group's snapshots, for INFO, LASTSAVE and BGSAVE. Thread-safe (synchronized). */
public final class SavedState {
    private long lastMillis = System.currentTimeMillis();
    private boolean lastOk = true;
    private long lastTookMillis = -1;
    private long requestedMillis;
    private long runningSinceMillis;
    private long writesAtLast;
    private long writesBefore;
    private long count;
    private @Nullable CompletableFuture<Void> running;

    /**
     * @param lastMillis the end of the last snapshot in milliseconds since the epoch, or the process start if none
     * @param lastTookMillis its duration, or -1 if there was none
     * @param runningSinceMillis the start of the snapshot in progress, or 0 if there is none
     * @param writesAtLast the number of writes applied when the last snapshot started
     * @param count the number of snapshots written by this process
     */
    public record View(
            long lastMillis,
            boolean lastOk,
            long lastTookMillis,
            long runningSinceMillis,
            long writesAtLast,
            long count) {}

    public synchronized View view() {
        long sinceMillis = runningSinceMillis == 0 && isInProgress() ? requestedMillis : runningSinceMillis;
        return new View(lastMillis, lastOk, lastTookMillis, sinceMillis, writesAtLast, count);
    }

    /** Returns the snapshot in progress, or starts a new one. */
    public synchronized CompletableFuture<Void> joinOrStart(Supplier<CompletableFuture<Void>> start) {
        CompletableFuture<Void> now = running;
        if (now == null || now.isDone()) {
            requestedMillis = System.currentTimeMillis();
            now = start.get();
            running = now;
        }
        return now;
    }

    /** Starts a task when the snapshot in progress has ended. A failure of any of its steps shows in the status. */
    public synchronized CompletableFuture<Void> startNext(Supplier<CompletableFuture<Void>> start) {
        CompletableFuture<Void> before = joinOrStart(() -> CompletableFuture.completedFuture(null));
        CompletableFuture<Void> next = before.exceptionally(_ -> null)
                .thenCompose(_ -> start.get())
                .whenComplete((_, failure) -> ended(failure == null));
        running = next;
        return next;
    }

    private synchronized void ended(boolean ok) {
        lastOk = ok;
    }

    /** Returns whether a snapshot is being written or is not yet installed. */
    public synchronized boolean isInProgress() {
        return running != null && !running.isDone();
    }

    public synchronized void writing(long nowMillis, long writes) {
        runningSinceMillis = nowMillis;
        writesBefore = writesAtLast;
        writesAtLast = writes;
    }

    /** Ends a save that was abandoned on request, which is no failure. */
    public synchronized void cancelled() {
        runningSinceMillis = 0;
        writesAtLast = writesBefore;
    }

    public synchronized void written(long nowMillis, boolean ok) {
        lastTookMillis = nowMillis - runningSinceMillis;
        runningSinceMillis = 0;
        lastOk = ok;
        if (ok) {
            lastMillis = nowMillis;
            count++;
        } else {
            writesAtLast = writesBefore;
        }
    }
}
