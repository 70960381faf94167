package dev.balsa.raft;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The replicated state machine of a group. All methods except {@link #failed} and {@link #hasCapacity} are called
 * sequentially, on whichever thread finds entries to apply; none may throw. {@code apply} may block briefly when the
 * consumer is behind (back-pressure during a replay), but not after {@code hasCapacity} has returned true.
 */
public interface StateMachine {
    /**
     * Applies the committed entry {@code index}. Called once for each proposed entry, in index order; the indexes of
     * Raft's internal entries are skipped.
     *
     * @param data the entry's bytes, which never change and may be retained
     * @param proposal the object given to {@link RaftGroup#propose} on this replica, or null if the entry was proposed
     *     elsewhere or before a restart
     */
    void apply(long index, long term, ByteBuffer data, @Nullable Proposal proposal);

    /**
     * Returns whether {@link #apply} accepts this many entries and total bytes without blocking. If not, it is called
     * on a thread that may block.
     */
    default boolean hasCapacity(int entries, long bytes) {
        return true;
    }

    /** Returns whether entries passed to {@link #apply} a while ago have yet to run. Called from any thread. */
    default boolean isBehind() {
        return false;
    }

    /** Returns whether it rebuilds derived data, so that another member would be a better leader. For any thread. */
    default boolean isRebuilding() {
        return false;
    }

    /** Returns whether the replica should lead only if no other one can. For any thread. */
    default boolean prefersToFollow() {
        return false;
    }

    /**
     * Writes the state after all entries applied so far into files in {@code directory}. Captures a view immediately,
     * writes it in the background, and calls {@code done} once, from any thread, when every file is fsynced.
     */
    void save(Path directory, SnapshotDone done);

    /**
     * Replaces the state with the snapshot in {@code directory}, which ends at {@code lastIndex}. Blocks until it is
     * loaded. Returns false if the snapshot is corrupt or unreadable. An exception means that the cause is not the
     * files, such as a lack of memory.
     */
    boolean load(Path directory, long lastIndex, long lastTerm);

    /** Called when this replica becomes leader and has applied all earlier commits. May be repeated in a term. */
    void leaderStart(long term);

    /** Called when this replica steps down as leader. */
    void leaderStop(RaftFailure reason);

    /**
     * Called when this replica starts to follow {@code leader} (a Raft address {@code host:port}). Called again, on any
     * thread, when that leader's address changes.
     */
    void following(String leader, long term);

    /** The newest entry format that this program can read. A leader uses no format that a member cannot read. */
    default int entryFormat() {
        return 1;
    }

    /** Called from any thread when the group cannot continue. The process should shut down quickly and cleanly. */
    void failed(Throwable cause);

    interface SnapshotDone {
        /** @param fileNames the files written, relative to the directory */
        void saved(java.util.List<String> fileNames);

        void failed(Throwable cause);

        /** Declines the snapshot for a reason that usually passes soon. */
        default void postponed(String reason) {
            failed(new java.io.IOException(reason));
        }
    }
}
