package dev.balsa.raft.jraft.patch;

import com.alipay.sofa.jraft.ReplicatorGroup;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.core.Replicator;
import com.alipay.sofa.jraft.util.ThreadId;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/*
 * The problem: a follower can reject an AppendEntries request after the leader has begun to send it a snapshot. The
 * leader's replicator then discards all requests in flight and closes the snapshot, but stays in the state Snapshot. It
 * ignores the follower's reply, and starts no other transfer in that state. Heartbeats still succeed, so the follower
 * stays behind until the leader changes.
 *
 * Under its lock, a replicator in that state has no open snapshot only in this case. A failed heartbeat changes the
 * state to Probe, but sends no probe. The replicator's last activity then still is the transfer.
 */

/** Restarts the snapshot transfers that a leader has abandoned. Thread-safe. */
public final class AbandonedTransfers {
    private static final Logger LOG = LoggerFactory.getLogger(AbandonedTransfers.class);

    private final String group;
    private final ReplicatorGroup replicators;
    private final Field state;
    private final Field reader;
    private final Field statistics;
    private final Field activity;
    private final Method probe;
    private final AtomicBoolean restarting = new AtomicBoolean();

    public AbandonedTransfers(NodeImpl node) {
        group = node.getGroupId();
        try {
            replicators = (ReplicatorGroup) PrivateField.REPLICATORS.of(node);
            state = PrivateField.REPLICATOR_STATE.field();
            reader = PrivateField.REPLICATOR_READER.field();
            statistics = PrivateField.REPLICATOR_STATISTICS.field();
            activity = PrivateField.REPLICATOR_ACTIVITY.field();
            probe = Replicator.class.getDeclaredMethod("sendProbeRequest");
            probe.setAccessible(true);
        } catch (ReflectiveOperationException e) {
            throw PrivateField.unsupported(e);
        }
    }

    /** Takes no lock. The restart may block while it connects to a follower, and occupies at most one worker. */
    public void restartOn(Executor workers) {
        if (exist() && restarting.compareAndSet(false, true)) {
            workers.execute(() -> {
                try {
                    restart();
                } finally {
                    restarting.set(false);
                }
            });
        }
    }

    private boolean exist() {
        for (ThreadId id : replicators.listReplicators()) {
            if (isAbandoned(id.getData())) {
                return true;
            }
        }
        return false;
    }

    private void restart() {
        for (ThreadId id : replicators.listReplicators()) {
            Object replicator = id.lock();
            if (replicator == null) {
                continue;
            }
            if (!isAbandoned(replicator)) {
                id.unlock();
                continue;
            }
            LOG.warn("group {}: a snapshot transfer to a follower was interrupted; restarting it", group);
            try {
                state.set(replicator, Replicator.State.Probe);
                probe.invoke(replicator); // Releases the lock.
            } catch (ReflectiveOperationException e) {
                throw new IllegalStateException("cannot restart a snapshot transfer of group " + group, e);
            }
        }
    }

    private boolean isAbandoned(Object replicator) {
        try {
            Object current = state.get(replicator);
            boolean transferring = current == Replicator.State.Snapshot
                    || current == Replicator.State.Probe
                            && String.valueOf(activity.get(statistics.get(replicator)))
                                    .equals("INSTALLING_SNAPSHOT");
            return transferring && reader.get(replicator) == null;
        } catch (IllegalAccessException e) {
            throw PrivateField.unsupported(e);
        }
    }
}
