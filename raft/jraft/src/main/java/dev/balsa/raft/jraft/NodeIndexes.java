package dev.balsa.raft.jraft;

import com.alipay.sofa.jraft.Node;

/**
 * How far a JRaft node is. JRaft throws for one that is not active: that is 0 here. Each call takes the node's lock.
 */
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

    static long applied(Node node) {
        try {
            return node.getLastAppliedLogIndex();
        } catch (IllegalStateException e) {
            return 0;
        }
    }
}
