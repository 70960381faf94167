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
 * Tells a leader that wants to hand over up to where this replica knows the log to be committed, and whether it has
 * applied all of that. The question is JRaft's GetLeaderRequest, which has no other use here. Thread-safe.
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
                .setSuccess(node != null && NodeIndexes.applied(node) >= committed && !group.machine().isBehind())
                .build();
    }

    @Override
    public String interest() {
        return GetLeaderRequest.class.getName();
    }
}
