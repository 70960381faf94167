package dev.balsa.raft.jraft;

import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.rpc.CliRequests.AddPeerRequest;
import com.alipay.sofa.jraft.rpc.CliRequests.AddPeerResponse;
import com.alipay.sofa.jraft.rpc.RpcRequestClosure;
import com.alipay.sofa.jraft.rpc.RpcRequestProcessor;
import com.alipay.sofa.jraft.util.RpcFactoryHelper;
import com.google.protobuf.Message;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Handles a leader's notice that it is about to add this replica, upon which a new replica opens its log. The message
 * is JRaft's AddPeerRequest, which is otherwise unused, with {@code address/term/commit index} in the leader field.
 * Older releases send only the address. Thread-safe.
 */
final class AdmissionProcessor extends RpcRequestProcessor<AddPeerRequest> {
    private final Function<String, @Nullable JRaftGroup> groups;

    AdmissionProcessor(Function<String, @Nullable JRaftGroup> groups) {
        // On the transport's control lane, which may block.
        super(null, AddPeerResponse.getDefaultInstance());
        this.groups = groups;
    }

    static AddPeerRequest request(String group, String leader, LogId committed, String peer) {
        return AddPeerRequest.newBuilder()
                .setGroupId(group)
                .setLeaderId(leader + "/" + committed.getTerm() + "/" + committed.getIndex())
                .setPeerId(peer)
                .build();
    }

    private static LogId committed(AddPeerRequest request) {
        String[] leader = request.getLeaderId().split("/", -1);
        return leader.length < 3 ? new LogId() : new LogId(Long.parseLong(leader[2]), Long.parseLong(leader[1]));
    }

    @Override
    public Message processRequest(AddPeerRequest request, RpcRequestClosure done) {
        JRaftGroup group = groups.apply(request.getGroupId());
        String problem = group == null || !group.self().equals(request.getPeerId())
                ? "group " + request.getGroupId() + " is not open at " + request.getPeerId()
                : group.admit(committed(request));
        return problem == null
                ? AddPeerResponse.newBuilder().addNewPeers(request.getPeerId()).build()
                : RpcFactoryHelper.responseFactory().newResponse(defaultResp(), RaftError.EINVAL, "%s", problem);
    }

    @Override
    public String interest() {
        return AddPeerRequest.class.getName();
    }
}
