package dev.balsa.raft.jraft.patch;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.core.BallotBox;
import java.lang.invoke.MethodHandle;

/**
 * Reads the commit index that a leader sends to its followers. JRaft's public one advances only when the apply thread
 * takes up the entries. A follower may have applied them and served reads by then, so a read at the leader that waited
 * only for that index could return an older value than an earlier read. Stateless.
 */
public final class QuorumCommit {
    private static final MethodHandle BALLOT_BOX = PrivateField.BALLOT_BOX.getter(BallotBox.class);

    private QuorumCommit() {}

    /** @param node must have been initialized */
    public static long indexOf(Node node) {
        try {
            return ((BallotBox) BALLOT_BOX.invokeExact((Object) node)).getLastCommittedIndex();
        } catch (Throwable e) {
            throw new IllegalStateException(e);
        }
    }
}
