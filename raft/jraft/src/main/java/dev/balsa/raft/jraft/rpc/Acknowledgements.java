package dev.balsa.raft.jraft.rpc;

import com.alipay.sofa.jraft.util.Endpoint;

/** Stands between the followers' acknowledgements of entries and a leader's commit logic. Thread-safe. */
public interface Acknowledgements {
    /** Passes every acknowledgement on at once, and reports no commit. */
    Acknowledgements DIRECT = new Acknowledgements() {};

    /** Returns, without blocking, an index that the leader has committed; see {@link SpareFollowers}. */
    default long committed() {
        return 0;
    }

    /** Returns whether every commit waits for this follower. */
    default boolean isRequired(Endpoint follower) {
        return false;
    }

    /** Runs {@code release} when the leader may count the follower's entries up to {@code index}. */
    default void acknowledged(Endpoint follower, long term, long index, Runnable release) {
        release.run();
    }
}
