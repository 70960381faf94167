package dev.balsa.raft.jraft.rpc;

/**
 * The limits of the transport. Immutable.
 *
 * @param frameMaxBytes the longest message in either direction. This release writes short entries, but the log of an
 *     older one may hold commands of up to 512 MB. Older releases accept 64 MB. It must fit an AppendEntries, which
 *     JRaft stops filling <em>after</em> maxBodySize is reached: maxBodySize plus the longest log entry plus about 64
 *     bytes per entry
 * @param outgoingMaxBytes the bytes that may be queued for one connection; beyond that, new requests fail immediately.
 *     One frame may exceed it, so a connection holds at most outgoingMaxBytes + frameMaxBytes. It should cover what
 *     JRaft keeps in flight to one follower (maxReplicatorInflightMsgs times maxBodySize in each group), because JRaft
 *     resends all unacknowledged entries after a failed request
 * @param pendingRequestsMax requests without a reply on one connection; further ones fail immediately
 * @param connectionsMax accepted connections; further ones are closed immediately
 * @param installsMax concurrent snapshot installations in this process; each blocks a thread for its duration
 */
public record RpcLimits(
        int frameMaxBytes, int outgoingMaxBytes, int pendingRequestsMax, int connectionsMax, int installsMax) {
    public static final RpcLimits DEFAULT = new RpcLimits(544 << 20, 64 << 20, 16_384, 256, 16);

    /** @throws IllegalArgumentException if a limit is too small for ordinary messages */
    public RpcLimits {
        if (frameMaxBytes < Frames.HANDSHAKE_MAX_BYTES || outgoingMaxBytes < 1024) {
            throw new IllegalArgumentException("frameMaxBytes and outgoingMaxBytes must be at least 1024");
        }
        if (pendingRequestsMax < 1 || connectionsMax < 1 || installsMax < 1) {
            throw new IllegalArgumentException("pendingRequestsMax, connectionsMax and installsMax must be positive");
        }
    }
}
