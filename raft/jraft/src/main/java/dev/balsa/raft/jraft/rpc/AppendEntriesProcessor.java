package dev.balsa.raft.jraft.rpc;

import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.rpc.RaftServerService;
import com.alipay.sofa.jraft.rpc.RpcRequestClosure;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import com.alipay.sofa.jraft.rpc.impl.core.NodeRequestProcessor;
import com.alipay.sofa.jraft.util.RpcFactoryHelper;
import com.google.protobuf.Message;

/**
 * Handles a leader's entries and heartbeats on the event loop that read them. Immutable.
 *
 * <p>JRaft's own processor has, for each pair of peers, a thread that keeps requests in order and a queue that keeps
 * replies in order. Here the connection's loop orders the requests. Replies need no order, because the leader's
 * Replicator numbers its requests and holds back early replies. The queue is also harmful, because it outlives a
 * connection: a late reply from the log to a request of the previous connection takes a sequence number of the new one,
 * whose own reply then waits until maxReplicatorInflightMsgs more are queued behind it.
 */
final class AppendEntriesProcessor extends NodeRequestProcessor<AppendEntriesRequest> {
    private final RaftRpc rpc;

    AppendEntriesProcessor(RaftRpc rpc) {
        super(null, AppendEntriesResponse.getDefaultInstance());
        this.rpc = rpc;
    }

    @Override
    protected Message processRequest0(RaftServerService node, AppendEntriesRequest request, RpcRequestClosure done) {
        if (request.getEntriesCount() > 0 && !rpc.leases().acceptsEntries(request.getGroupId(), request.getTerm())) {
            // The leader retries after a heartbeat interval.
            return RpcFactoryHelper.responseFactory()
                    .newResponse(defaultResp(), RaftError.EBUSY, "a lease of an earlier leader may still be valid");
        }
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
