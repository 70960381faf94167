package dev.balsa.raft.jraft;

import com.alipay.sofa.jraft.Node;
import dev.balsa.raft.jraft.rpc.RaftNodeOptions;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps an admitted replica from electing itself while it catches up. Its log passes through old configurations, in
 * which an earlier replica at its address may have been the only voter. Thread-safe.
 */
final class AdmittedCandidate {
    private static final Logger LOG = LoggerFactory.getLogger(AdmittedCandidate.class);
    private static final String SUSPENDED = "this replica lacks committed entries, and waits for a leader";
    private static final int SUSPENDED_MILLIS = 24 * 60 * 60 * 1_000;

    private final BooleanSupplier hasCaughtUp;
    /** The election timeout to restore; 0 unless elections are suspended. */
    private final AtomicInteger usualMillis = new AtomicInteger();

    /** @param hasCaughtUp whether the log has the entries that were committed at the admission */
    AdmittedCandidate(BooleanSupplier hasCaughtUp) {
        this.hasCaughtUp = hasCaughtUp;
    }

    /** Returns whether the replica's vote for itself counts. Called under the node's write lock. */
    boolean tryCampaign(Node node) {
        if (hasCaughtUp.getAsBoolean()) {
            return true;
        }
        LOG.warn("group {}: {}", node.getGroupId(), SUSPENDED);
        // Each further attempt would raise the term, and depose the leader that comes to add the replica.
        usualMillis.compareAndSet(0, RaftNodeOptions.timingOf(node).configuredMillis());
        node.resetElectionTimeoutMs(SUSPENDED_MILLIS);
        return false;
    }

    /** Returns null unless elections are suspended. */
    @Nullable
    String problem() {
        return usualMillis.get() == 0 ? null : SUSPENDED;
    }

    /** Resumes the election timeout, which also detects the loss of the next leader. */
    void tick(Node node) {
        if (usualMillis.get() != 0 && (node.getLeaderId() != null || hasCaughtUp.getAsBoolean())) {
            node.resetElectionTimeoutMs(usualMillis.getAndSet(0));
        }
    }
}
