package dev.balsa.raft.jraft;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.error.RaftError;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A request for a snapshot that includes all entries that the state machine had received at the time of the request.
 *
 * <p>JRaft counts entries as applied only when their whole range is, and the log replayed at startup is one range.
 * Until then it sees nothing new since the last snapshot, does nothing, and reports success. The request is therefore
 * retried until a snapshot exists. It is also retried for a few seconds while the state machine postpones it, or
 * JRaft loads another.
 *
 * <p>JRaft also creates directories during the call, so the call must not run on the caller's event loop. Thread-safe.
 */
final class SnapshotRequest {
    private static final int AGAIN_MILLIS = 50;
    private static final int POSTPONEMENTS_MAX = 100;
    private static final Set<RaftError> PASSING = Set.of(RaftError.EAGAIN, RaftError.EBUSY);

    private final JRaftReplica replica;
    private final JRaftStateMachine machine;
    private final Executor workers;
    private final long index;
    private final CompletableFuture<Void> saved = new CompletableFuture<>();
    private final AtomicInteger postponements = new AtomicInteger();

    /** @param workers an executor whose tasks may block */
    SnapshotRequest(JRaftReplica replica, JRaftStateMachine machine, Executor workers) {
        this.replica = replica;
        this.machine = machine;
        this.workers = workers;
        this.index = machine.appliedIndex();
    }

    /** Starts the snapshot; completes when it is in place. */
    CompletableFuture<Void> save() {
        try {
            workers.execute(this::ask);
        } catch (RejectedExecutionException closed) {
            saved.completeExceptionally(closed);
        }
        return saved;
    }

    private void ask() {
        try {
            Node node = replica.node();
            if (node == null) {
                throw new IllegalStateException("the replica is not open");
            }
            node.snapshot(this::answered);
        } catch (RuntimeException e) {
            saved.completeExceptionally(e);
        }
    }

    private void answered(Status status) {
        boolean again = status.isOk()
                ? machine.snapshotIndex() < index
                : PASSING.contains(status.getRaftError()) && postponements.incrementAndGet() <= POSTPONEMENTS_MAX;
        if (again) {
            CompletableFuture.delayedExecutor(AGAIN_MILLIS, TimeUnit.MILLISECONDS)
                    .execute(this::ask);
        } else {
            Failures.complete(saved, status);
        }
    }
}
