package dev.balsa.raft.jraft.rpc;

import com.alipay.sofa.jraft.rpc.InvokeCallback;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;

/*
 * The problem: JRaft builds a follower's next requests in the callback of a reply, under the lock of its replicator.
 * For a follower that is far behind, that means reading megabytes of old entries from disk. The event loop that
 * received the reply also carries the heartbeats of other followers and groups, so a slow read would cost the leader
 * its quorum.
 */

/** Keeps the replies of a follower that is catching up off the event loops. Stateless. */
final class CatchUp {
    /** Entries that were committed this recently are still in memory or in the page cache. */
    private static final int RECENT_ENTRIES = 16;

    private CatchUp() {}

    static InvokeCallback offLoop(AppendEntriesRequest request, InvokeCallback callback, Lanes lanes) {
        int count = request.getEntriesCount();
        long lastTerm = count == 0
                ? request.getPrevLogTerm()
                : request.getEntries(count - 1).getTerm();
        // A leader that has restarted knows no commit index until a quorum has an entry of its term.
        boolean behind = lastTerm < request.getTerm()
                || request.getPrevLogIndex() + count + RECENT_ENTRIES < request.getCommittedIndex();
        boolean heartbeat = isHeartbeat(request);
        return (reply, error) -> {
            if (behind || reply instanceof AppendEntriesResponse response && !response.getSuccess()) {
                lanes.runCatchUp(heartbeat, () -> callback.complete(reply, error));
            } else {
                callback.complete(reply, error);
            }
        };
    }

    /** A probe has no entries either, but has empty data. */
    static boolean isHeartbeat(AppendEntriesRequest request) {
        return request.getEntriesCount() == 0 && !request.hasData();
    }
}
