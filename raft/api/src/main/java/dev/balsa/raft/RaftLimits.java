package dev.balsa.raft;

/**
 * The limits that protect a group. Immutable.
 *
 * @param entriesInFlightMax maximum number of proposals in flight; further ones are refused as Busy
 * @param diskFreeBytesMin below this much free space in the group's directory new entries are refused; 0 = no check
 * @param applyStallMaxMillis a replica that applies none of its committed entries for this long counts as failed
 * @param readTimeoutMillis the timeout of a read barrier
 * @param readsInFlightMax maximum number of read barriers in flight; further ones are refused as Busy
 * @param snapshotBytesPerSecondMax the rate limit for sending a snapshot to a lagging replica
 * @param snapshotCloseMaxMillis how long closing waits for a snapshot that is being written
 */
public record RaftLimits(
        int entriesInFlightMax,
        long diskFreeBytesMin,
        int applyStallMaxMillis,
        int readTimeoutMillis,
        int readsInFlightMax,
        long snapshotBytesPerSecondMax,
        int snapshotCloseMaxMillis) {
    public static final RaftLimits DEFAULTS =
            new RaftLimits(4_096, 64L << 20, 30_000, 5_000, 4_096, 256L << 20, 30_000);

    /** Returns the defaults with these two limits replaced. */
    public static RaftLimits of(int entriesInFlightMax, long diskFreeBytesMin) {
        return new RaftLimits(
                entriesInFlightMax,
                diskFreeBytesMin,
                DEFAULTS.applyStallMaxMillis,
                DEFAULTS.readTimeoutMillis,
                DEFAULTS.readsInFlightMax,
                DEFAULTS.snapshotBytesPerSecondMax,
                DEFAULTS.snapshotCloseMaxMillis);
    }
}
