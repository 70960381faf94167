package dev.balsa.raft.jraft.rpc;

import com.alipay.sofa.jraft.rpc.RaftServerService;
import com.alipay.sofa.jraft.rpc.RpcRequestClosure;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import com.alipay.sofa.jraft.rpc.impl.core.NodeRequestProcessor;
import com.google.protobuf.Message;

/**
 * Handles a leader's entries and heartbeats on the event loop that read them. Stateless.
 *
 * <p>JRaft's own processor has, for each pair of peers, a thread that keeps requests in order and a queue that keeps
 * replies in order. Here the connection's loop orders the requests. Replies need no order, because the leader's
 * Replicator numbers its requests and holds back early replies. The queue is also harmful, because it outlives a
 * connection: a late reply from the log to a request of the previous connection takes a sequence number of the new one,
 * whose own reply then waits until maxReplicatorInflightMsgs more are queued behind it.
 */
final class AppendEntriesProcessor extends NodeRequestProcessor<AppendEntriesRequest> {
    AppendEntriesProcessor() {
        super(null, AppendEntriesResponse.getDefaultInstance());
    }

    @Override
    protected Message processRequest0(RaftServerService node, AppendEntriesRequest request, RpcRequestClosure done) {
        return node.handleAppendEntriesRequest(request, done);
    }

    @Override
    protected String getPeerId(AppendEntriesRequest request) {
        return request.getPeerId();
    }

    @Override
    protected String getGroupId(AppendEntriesRequest request) {
        return request.getGroupId();
    }

    @Override
    public String interest() {
        return AppendEntriesRequest.class.getName();
    }
}
