package dev.balsa.raft.jraft;

import com.alipay.sofa.jraft.rpc.CliRequests.GetPeersRequest;
import com.alipay.sofa.jraft.rpc.CliRequests.GetPeersResponse;
import com.alipay.sofa.jraft.rpc.RpcRequestClosure;
import com.alipay.sofa.jraft.rpc.RpcRequestProcessor;
import com.google.protobuf.Message;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Responds to new replicas that ask whether their group exists. Thread-safe. */
final class BootstrapProcessor extends RpcRequestProcessor<GetPeersRequest> {
    private final Function<String, @Nullable JRaftGroup> groups;

    BootstrapProcessor(Function<String, @Nullable JRaftGroup> groups) {
        // On the transport's control lane, which may block.
        super(null, GetPeersResponse.getDefaultInstance());
        this.groups = groups;
    }

    @Override
    public Message processRequest(GetPeersRequest question, RpcRequestClosure done) {
        String from = question.getLeaderId();
        int slash = from.indexOf('/');
        JRaftGroup group = groups.apply(question.getGroupId());
        if (group == null || slash < 0) {
            return GroupBootstrap.answer(null, List.of(), null, "", "");
        }
        return group.answerNew(from.substring(0, slash), from.substring(slash + 1));
    }

    @Override
    public String interest() {
        return GetPeersRequest.class.getName();
    }
}
