package dev.balsa.raft.jraft.patch;

import com.alipay.sofa.jraft.FSMCaller;
import com.alipay.sofa.jraft.Node;
import java.lang.invoke.MethodHandle;

/**
 * Reads a node's applied index without the node's lock. The thread that applies entries may hold a replicator's lock
 * (see {@link CommittedHere}), for which a proposer waits while it holds the node's. Stateless.
 */
public final class AppliedIndex {
    private static final MethodHandle FSM_CALLER = PrivateField.FSM_CALLER.getter(FSMCaller.class);

    private AppliedIndex() {}

    /** @param node must have been initialized */
    public static long of(Node node) {
        return caller(node).getLastAppliedIndex();
    }

    /** Returns the index up to which entries wait to be applied. */
    public static long committedOf(Node node) {
        return caller(node).getLastCommittedIndex();
    }

    private static FSMCaller caller(Node node) {
        try {
            return (FSMCaller) FSM_CALLER.invokeExact((Object) node);
        } catch (Throwable e) {
            throw new IllegalStateException(e);
        }
    }
}
