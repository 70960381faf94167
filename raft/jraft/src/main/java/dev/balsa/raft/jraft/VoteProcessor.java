package dev.balsa.raft.jraft;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.conf.ConfigurationEntry;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.rpc.RaftServerService;
import com.alipay.sofa.jraft.rpc.RpcRequestClosure;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteResponse;
import com.alipay.sofa.jraft.rpc.impl.core.RequestVoteRequestProcessor;
import com.alipay.sofa.jraft.storage.LogManager;
import com.google.protobuf.Message;
import dev.balsa.raft.jraft.patch.AppliedIndex;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Handles RequestVote and PreVote with four rules in addition to JRaft's. Thread-safe.
 *
 * <ul>
 *   <li>An admitted replica refuses a candidate that lacks an entry which was committed at the admission. That
 *       candidate may count on an earlier replica at the same address, whose data is lost.
 *   <li>A replica answers the PreVote of a candidate that its own configuration lacks (Raft thesis, section 4.1). JRaft
 *       ignores it, so a group that needs the vote of a new or lagging member would never elect a leader.
 *   <li>A member whose uncommitted removal leaves only the candidate ignores its own last entries. The candidate needs
 *       its vote, and JRaft does not let it campaign itself (Raft thesis, section 4.2.2).
 *   <li>After the crash of a leader, a replica refuses the PreVote of a worse candidate ({@link EarlyElections}).
 * </ul>
 */
final class VoteProcessor extends RequestVoteRequestProcessor {
    private final Function<String, @Nullable JRaftGroup> groups;
    private final EarlyElections elections;

    VoteProcessor(Function<String, @Nullable JRaftGroup> groups, EarlyElections elections) {
        // On the transport's control lane, which may block.
        super(null);
        this.groups = groups;
        this.elections = elections;
    }

    @Override
    public Message processRequest0(RaftServerService node, RequestVoteRequest request, RpcRequestClosure done) {
        Message reply = vote(node, request, done);
        if (request.getPreVote() && reply instanceof RequestVoteResponse response && response.getGranted()) {
            elections.onPreVoteGranted(request.getGroupId());
        }
        return reply;
    }

    private Message vote(RaftServerService node, RequestVoteRequest request, RpcRequestClosure done) {
        JRaftGroup group = groups.apply(request.getGroupId());
        LogId candidateLog = new LogId(request.getLastLogIndex(), request.getLastLogTerm());
        if (group == null
                || candidateLog.compareTo(group.admission()) < 0
                || request.getPreVote() && elections.tryOutrank(group.name(), request.getServerId(), candidateLog)) {
            return RequestVoteResponse.newBuilder()
                    .setTerm(group == null ? 0 : group.writtenTerm())
                    .setGranted(false)
                    .build();
        }
        Message reply = super.processRequest0(node, ofLastVoter(group, request), done);
        return request.getPreVote()
                        && reply instanceof RequestVoteResponse response
                        && !response.getGranted()
                        && !response.hasErrorResponse()
                        && request.getTerm() >= response.getTerm()
                        && wouldElect(group, candidateLog)
                ? response.toBuilder().setGranted(true).build()
                : reply;
    }

    /** From the joint configuration on, no entry commits without the last voter, so its log counts as complete. */
    private static RequestVoteRequest ofLastVoter(JRaftGroup group, RequestVoteRequest request) {
        LogManager log = group.log();
        Node node = group.node();
        if (log == null || node == null) {
            return request;
        }
        ConfigurationEntry newest = log.getConfiguration(Long.MAX_VALUE);
        long index = newest.getId().getIndex();
        if (!newest.isStable()
                || !newest.getConf().listPeers().equals(List.of(PeerId.parsePeer(request.getServerId())))
                || index <= AppliedIndex.of(node)) {
            return request;
        }
        ConfigurationEntry joint = log.getConfiguration(index - 1);
        LogId last = log.getLastLogId(false);
        boolean hasJoint = !joint.isStable()
                && request.getLastLogTerm() == last.getTerm()
                && request.getLastLogIndex() >= joint.getId().getIndex();
        return hasJoint && request.getLastLogIndex() < last.getIndex()
                ? request.toBuilder().setLastLogIndex(last.getIndex()).build()
                : request;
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
