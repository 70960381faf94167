package dev.balsa.raft;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The status of a replica.
 *
 * @param role {@code leader}, {@code follower}, {@code candidate}, {@code waiting} (to be bootstrapped or added),
 *     {@link #OUTDATED} or {@code error}
 * @param firstIndex the first index of the retained log
 * @param appliedIndex the last entry that was passed to the state machine, or skipped because it has no data for it
 * @param snapshotIndex last index in the newest snapshot, 0 = none
 * @param logBytes the size of the retained log on disk
 * @param followers on the leader, the progress of each other member; otherwise empty
 * @param problem a message that explains why the replica rejects entries or is closed; null if it is healthy
 * @param download the snapshot that the replica is receiving; null if there is none
 */
public record GroupStatus(
        String role,
        long term,
        @Nullable String leader,
        long firstIndex,
        long lastIndex,
        long committedIndex,
        long appliedIndex,
        long snapshotIndex,
        long logBytes,
        List<Follower> followers,
        @Nullable String problem,
        @Nullable Download download) {

    /** The role of a replica that has started from an old copy of its directory, until it is added again. */
    public static final String OUTDATED = "outdated";

    /** The start of a {@code problem} that passes by itself. */
    public static final String RECEIVING_SNAPSHOT = "receiving a snapshot";
    /** The start of a {@code problem} that does not affect reads. */
    public static final String DISK_FULL = "disk full: ";

    /** @param lag the number of entries by which the follower trails the leader's log */
    public record Follower(String peer, long matchIndex, long lag, boolean alive) {
        /** The number of entries that may be in flight to a member that still counts as up to date. */
        public static final long LAG_MAX = 256;

        public boolean isUpToDate() {
            return alive && lag <= LAG_MAX;
        }
    }

    /** The progress of a snapshot transfer from the leader. The total is 0 until it is known. */
    public record Download(long receivedBytes, long totalBytes) {
        public String describe() {
            return RECEIVING_SNAPSHOT + ", " + (receivedBytes >> 20) + " of " + (totalBytes >> 20) + " MiB";
        }
    }
}
