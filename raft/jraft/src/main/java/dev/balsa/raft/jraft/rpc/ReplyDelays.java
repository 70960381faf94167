package dev.balsa.raft.jraft.rpc;

import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import dev.balsa.raft.jraft.timing.ElectionTiming;
import dev.balsa.raft.jraft.timing.HostDelays;
import dev.balsa.raft.jraft.timing.RecentDelays;
import java.util.EnumMap;
import java.util.Map;

/**
 * The recent reply times for each kind of request, which extend the timeout of the next one. A peer that is down closes
 * its connection or falls silent, so no failover waits for these timeouts. Thread-safe.
 */
final class ReplyDelays {
    private static final int MARGIN = 2;

    private final HostDelays host;
    private final Map<MessageType, RecentDelays> byType = new EnumMap<>(MessageType.class);

    ReplyDelays(HostDelays host) {
        this.host = host;
        for (MessageType type : MessageType.values()) {
            byType.put(type, new RecentDelays());
        }
        byType.put(MessageType.REQUEST_VOTE, host.voteReplies());
    }

    RecentDelays of(MessageType type, Object request) {
        if (request instanceof AppendEntriesRequest append && append.getEntriesCount() > 0) {
            return host.entryReplies();
        }
        if (request instanceof AppendEntriesRequest append && CatchUp.isHeartbeat(append)) {
            return host.heartbeatReplies();
        }
        return byType.getOrDefault(type, host.heartbeatReplies());
    }

    /** Until replies of a kind have been measured, the delays of this process stand in for those of the peer. */
    long extensionMillis(RecentDelays replies, long nowNanos) {
        long expected = host.contactMillis(nowNanos) + host.syncMillis(nowNanos);
        return Math.min(MARGIN * Math.max(replies.longestMillis(nowNanos), expected), ElectionTiming.MILLIS_MAX);
    }
}
