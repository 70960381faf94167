package dev.balsa.raft.jraft;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.storage.LogManager;
import dev.balsa.raft.jraft.patch.LogThread;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Replaces a replica's log by a snapshot, so that no file keeps a value that has been deleted. Ordinary compaction
 * does not achieve that: it keeps the entries since the previous snapshot, whole segments, and spare files.
 */
record LogRewrite(JRaftReplica replica, JRaftStateMachine machine, HostResources host) {
    private static final int POLL_MILLIS = 20;
    private static final int POLLS_MAX = 1500;

    CompletableFuture<Void> run() {
        return CompletableFuture.supplyAsync(this::startAfresh, host.workers())
                .thenCompose(this::replaceBefore)
                .thenCompose(_ -> eraseJournal());
    }

    private long startAfresh() {
        try {
            return replica.startLogAfresh();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** A replica that cannot apply its last entries still takes the snapshot, which lets its log shrink. */
    private CompletableFuture<Void> replaceBefore(long index) {
        BooleanSupplier truncated = () -> replica.firstLogIndex() >= index;
        return poll(() -> hasApplied(index - 1), POLLS_MAX)
                .thenCompose(_ -> new SnapshotRequest(replica, machine, host.workers()).save())
                .thenRunAsync(this::truncate, host.workers())
                .thenCompose(_ -> poll(truncated, POLLS_MAX))
                .thenRun(() -> {
                    if (!truncated.getAsBoolean()) {
                        throw new IllegalStateException("the log keeps its old files, because entry " + (index - 1)
                                + " is not committed: retry when the group has a leader");
                    }
                });
    }

    private boolean hasApplied(long index) {
        Node node = replica.node();
        return node != null && NodeIndexes.applied(node) >= index;
    }

    private void truncate() {
        LogManager log = replica.logManager();
        if (log != null) {
            log.clearBufferedLogs();
        }
    }

    private CompletableFuture<Void> eraseJournal() {
        LogThread thread = host.logThread();
        return thread == null ? CompletableFuture.completedFuture(null) : thread.eraseJournal();
    }

    /** Completes when the condition holds, or after the last poll. */
    private CompletableFuture<Void> poll(BooleanSupplier condition, int polls) {
        if (polls == 0 || condition.getAsBoolean()) {
            return CompletableFuture.completedFuture(null);
        }
        Executor later = CompletableFuture.delayedExecutor(POLL_MILLIS, TimeUnit.MILLISECONDS, host.workers());
        return CompletableFuture.runAsync(() -> {}, later).thenCompose(_ -> poll(condition, polls - 1));
    }
}
