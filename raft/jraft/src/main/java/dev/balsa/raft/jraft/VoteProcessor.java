package dev.balsa.raft.jraft;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.rpc.RaftServerService;
import com.alipay.sofa.jraft.rpc.RpcRequestClosure;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteResponse;
import com.alipay.sofa.jraft.rpc.impl.core.RequestVoteRequestProcessor;
import com.alipay.sofa.jraft.storage.LogManager;
import com.google.protobuf.Message;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Handles RequestVote and PreVote with two rules in addition to JRaft's. Thread-safe.
 *
 * <ul>
 *   <li>An admitted replica refuses a candidate that lacks an entry which was committed at the admission. That
 *       candidate may count on an earlier replica at the same address, whose data is lost.
 *   <li>A replica answers the PreVote of a candidate that its own configuration lacks (Raft thesis, section 4.1). JRaft
 *       ignores it, so a group that needs the vote of a new or lagging member would never elect a leader.
 * </ul>
 */
final class VoteProcessor extends RequestVoteRequestProcessor {
    private final Function<String, @Nullable JRaftGroup> groups;

    VoteProcessor(Function<String, @Nullable JRaftGroup> groups) {
        // On the transport's control lane, which may block.
        super(null);
        this.groups = groups;
    }

    @Override
    public Message processRequest0(RaftServerService node, RequestVoteRequest request, RpcRequestClosure done) {
        JRaftGroup group = groups.apply(request.getGroupId());
        LogId candidateLog = new LogId(request.getLastLogIndex(), request.getLastLogTerm());
        if (group == null || candidateLog.compareTo(group.admission()) < 0) {
            return RequestVoteResponse.newBuilder()
                    .setTerm(group == null ? 0 : group.writtenTerm())
                    .setGranted(false)
                    .build();
        }
        Message reply = super.processRequest0(node, request, done);
        return request.getPreVote()
                        && reply instanceof RequestVoteResponse response
                        && !response.getGranted()
                        && !response.hasErrorResponse()
                        && request.getTerm() >= response.getTerm()
                        && wouldElect(group, candidateLog)
                ? response.toBuilder().setGranted(true).build()
                : reply;
    }

    private static boolean wouldElect(JRaftGroup group, LogId candidateLog) {
        LogManager log = group.log();
        Node node = group.node();
        PeerId leader = node == null ? null : node.getLeaderId();
        return log != null
                && (leader == null || leader.isEmpty())
                && candidateLog.compareTo(log.getLastLogId(false)) >= 0;
    }
}
