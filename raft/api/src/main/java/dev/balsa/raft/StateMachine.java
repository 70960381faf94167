package dev.balsa.raft;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * What a group replicates into. All methods but {@link #failed} and {@link #hasCapacity} are called one after the
 * other, on whatever thread has learned that there is something to apply; none may throw. {@code apply} may wait
 * briefly when the receiver is behind (that is the back-pressure of a replay), but not after {@code hasRoom} has said
 * yes.
 */
public interface StateMachine {
    /**
     * The committed entry {@code index}. Called once for each entry that was proposed, in the order of the indexes
     * (indexes that the group uses for itself are missing).
     *
     * @param data the entry's bytes, not changed afterwards; may be kept
     * @param proposal what was given to {@link RaftGroup#propose} on this replica, or null if it was proposed elsewhere
     *     or before a restart
     */
    void apply(long index, long term, ByteBuffer data, @Nullable Proposal proposal);

    /**
     * Whether {@link #apply} takes so many entries of so many bytes in all without waiting. If not, a thread that may
     * wait calls it.
     */
    default boolean hasCapacity(int entries, long bytes) {
        return true;
    }

    /** Whether entries that {@link #apply} has taken a while ago are still waiting to run. Any thread may ask. */
    default boolean isBehind() {
        return false;
    }

    /**
     * Writes the state after all entries applied so far into files in {@code directory}. Takes the view now, writes it
     * in the background, and calls {@code done} once from any thread when every file is on disk (fsynced).
     */
    void save(Path directory, SnapshotDone done);

    /**
     * Replaces the state by the files in {@code directory}, up to {@code lastIndex}. Returns when it is done. False:
     * the snapshot is damaged or unreadable. What it throws is no fault of the files, such as a lack of memory.
     */
    boolean load(Path directory, long lastIndex, long lastTerm);

    /**
     * This replica leads from now on; everything committed before has been applied. May be repeated in the same term.
     */
    void leaderStart(long term);

    /** This replica leads no longer. */
    void leaderStop(RaftFailure reason);

    /**
     * This replica follows {@code leader} (a Raft address {@code host:port}) now. Again, on any thread, when that one
     * has moved.
     */
    void following(String leader, long term);

    /** The newest version of entries that this program can read; a leader sends no newer ones while a member cannot. */
    default int entryFormat() {
        return 1;
    }

    /** The group cannot go on in this process: end it, fast and cleanly. Called from any thread. */
    void failed(Throwable cause);

    /** The end of a snapshot. */
    interface SnapshotDone {
        /** @param fileNames the files written, relative to the directory */
        void saved(java.util.List<String> fileNames);

        void failed(Throwable cause);
    }
}
