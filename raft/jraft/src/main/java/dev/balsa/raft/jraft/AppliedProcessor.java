package dev.balsa.raft.jraft;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.rpc.CliRequests.GetLeaderRequest;
import com.alipay.sofa.jraft.rpc.RpcRequestClosure;
import com.alipay.sofa.jraft.rpc.RpcRequestProcessor;
import com.alipay.sofa.jraft.rpc.RpcRequests.ReadIndexResponse;
import com.alipay.sofa.jraft.util.RpcFactoryHelper;
import com.google.protobuf.Message;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Reports this replica's commit index, and whether it has applied up to that index and can serve clients, to a leader
 * that is preparing a leadership transfer. The request is JRaft's GetLeaderRequest, which is otherwise unused.
 * Thread-safe.
 */
final class AppliedProcessor extends RpcRequestProcessor<GetLeaderRequest> {
    private final Function<String, @Nullable GroupView> groups;

    AppliedProcessor(Function<String, @Nullable GroupView> groups) {
        // On the transport's control lane.
        super(null, ReadIndexResponse.getDefaultInstance());
        this.groups = groups;
    }

    @Override
    public Message processRequest(GetLeaderRequest request, RpcRequestClosure done) {
        GroupView group = groups.apply(request.getGroupId());
        if (group == null) {
            return RpcFactoryHelper.responseFactory()
                    .newResponse(defaultResp(), RaftError.ENOENT, "group %s is not open", request.getGroupId());
        }
        Node node = group.node();
        long committed = node == null ? 0 : NodeIndexes.committed(node);
        return ReadIndexResponse.newBuilder()
                .setIndex(committed)
                .setSuccess(node != null && NodeIndexes.applied(node) >= committed && !group.isBehind())
                .build();
    }

    @Override
    public String interest() {
        return GetLeaderRequest.class.getName();
    }
}
