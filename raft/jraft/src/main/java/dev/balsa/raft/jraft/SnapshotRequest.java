package dev.balsa.raft.jraft;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.Status;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;

/**
 * A snapshot that somebody wants, with all that the state machine had got by then.
 *
 * <p>JRaft counts entries as applied when all of their range are, and the whole log that is read after a start is one
 * range. Before that it sees nothing new since the last snapshot, does nothing, and says that all went well. So it is
 * asked again until there is one.
 *
 * <p>It also makes directories while it is asked: that is no work for a caller's loop. Thread-safe: immutable.
 */
final class SnapshotRequest {
    private static final int AGAIN_MILLIS = 50;

    private final JRaftReplica replica;
    private final JRaftStateMachine machine;
    private final Executor workers;
    private final long index;
    private final CompletableFuture<Void> saved = new CompletableFuture<>();

    /** @param workers may be blocked */
    SnapshotRequest(JRaftReplica replica, JRaftStateMachine machine, Executor workers) {
        this.replica = replica;
        this.machine = machine;
        this.workers = workers;
        this.index = machine.appliedIndex();
    }

    /** Has it written; completes when it is in place. */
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
        if (status.isOk() && machine.snapshotIndex() < index) {
            CompletableFuture.delayedExecutor(AGAIN_MILLIS, TimeUnit.MILLISECONDS).execute(this::ask);
        } else {
            Failures.complete(saved, status);
        }
    }
}
