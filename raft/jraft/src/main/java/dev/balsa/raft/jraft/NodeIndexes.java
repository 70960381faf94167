package dev.balsa.raft.jraft;

import com.alipay.sofa.jraft.Node;
import dev.balsa.raft.jraft.patch.AppliedIndex;
import dev.balsa.raft.jraft.patch.QuorumCommit;

/** Reads the indexes of a JRaft node. Returns 0 for an inactive node, for which JRaft throws. */
final class NodeIndexes {
    private NodeIndexes() {}

    static long last(Node node) {
        try {
            return node.getLastLogIndex();
        } catch (IllegalStateException e) {
            return 0;
        }
    }

    static long committed(Node node) {
        try {
            return node.getLastCommittedIndex();
        } catch (IllegalStateException e) {
            return 0;
        }
    }

    /** Returns an index that covers every entry which a leader has reported to any follower as committed. */
    static long readIndex(Node node) {
        long committed = committed(node);
        return committed == 0 ? 0 : Math.max(committed, QuorumCommit.indexOf(node));
    }

    /** Like {@link #committed}, but does not wait for a vote that is being written. */
    static long committedWithoutLock(Node node) {
        return node.getNodeState().isActive() ? AppliedIndex.committedOf(node) : 0;
    }

    /** Takes no lock, so the thread that applies entries may call it. */
    static long applied(Node node) {
        return node.getNodeState().isActive() ? AppliedIndex.of(node) : 0;
    }
}
