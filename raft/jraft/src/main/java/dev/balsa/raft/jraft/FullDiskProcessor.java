package dev.balsa.raft.jraft;

import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.rpc.CliRequests.TransferLeaderRequest;
import com.alipay.sofa.jraft.rpc.RpcRequestClosure;
import com.alipay.sofa.jraft.rpc.RpcRequestProcessor;
import com.alipay.sofa.jraft.rpc.RpcRequests.ErrorResponse;
import com.alipay.sofa.jraft.util.RpcFactoryHelper;
import com.google.protobuf.Message;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Receives the full-disk reports of other members; see {@link DiskSpaceMonitor}. Thread-safe. */
final class FullDiskProcessor extends RpcRequestProcessor<TransferLeaderRequest> {
    private final Function<String, @Nullable JRaftGroup> groups;

    FullDiskProcessor(Function<String, @Nullable JRaftGroup> groups) {
        // On the transport's control lane.
        super(null, ErrorResponse.getDefaultInstance());
        this.groups = groups;
    }

    @Override
    public Message processRequest(TransferLeaderRequest message, RpcRequestClosure done) {
        JRaftGroup group = groups.apply(message.getGroupId());
        if (group != null) {
            group.peerIsFull(message.getLeaderId(), !message.getPeerId().equals(DiskSpaceMonitor.HAS_ROOM));
        }
        return RpcFactoryHelper.responseFactory().newResponse(defaultResp(), RaftError.SUCCESS, "heard");
    }

    @Override
    public String interest() {
        return TransferLeaderRequest.class.getName();
    }
}
