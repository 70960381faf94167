package dev.balsa.raft.jraft.rpc;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.entity.RaftOutter.EntryMeta;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.rpc.RaftServerService;
import com.alipay.sofa.jraft.rpc.RpcRequestClosure;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import com.alipay.sofa.jraft.rpc.impl.core.NodeRequestProcessor;
import com.alipay.sofa.jraft.util.RpcFactoryHelper;
import com.google.protobuf.Message;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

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
    private static final Logger LOG = LoggerFactory.getLogger(AppendEntriesProcessor.class);

    private static final int CONFLICT_STEP_ENTRIES = 64;

    private final RaftRpc rpc;

    AppendEntriesProcessor(RaftRpc rpc) {
        super(null, AppendEntriesResponse.getDefaultInstance());
        this.rpc = rpc;
    }

    @Override
    protected @Nullable Message processRequest0(
            RaftServerService node, AppendEntriesRequest request, RpcRequestClosure done) {
        if (((Node) node).getOptions() instanceof RaftNodeOptions options) {
            options.timing().onLeaderContact(request.getTerm(), System.nanoTime());
            if (!options.gate().isOpen(request.getTerm())) {
                options.gate().defer(() -> handleDeferred(node, request, done));
                return null;
            }
        }
        return handle(node, request, done);
    }

    private void handleDeferred(RaftServerService node, AppendEntriesRequest request, RpcRequestClosure done) {
        try {
            Message reply = handle(node, request, done);
            if (reply != null) {
                done.sendResponse(reply);
            }
        } catch (RuntimeException e) {
            LOG.error("group {}: cannot handle a request of the leader", request.getGroupId(), e);
            done.run(new Status(RaftError.EINTERNAL, "%s", e));
        }
    }

    /** Returns null if {@code done} gets the reply. */
    private @Nullable Message handle(RaftServerService node, AppendEntriesRequest request, RpcRequestClosure done) {
        if (request.getEntriesCount() > 0 && !rpc.leases().acceptsEntries(request.getGroupId(), request.getTerm())) {
            // The leader retries after a heartbeat interval.
            return RpcFactoryHelper.responseFactory()
                    .newResponse(defaultResp(), RaftError.EBUSY, "a lease of an earlier leader may still be valid");
        }
        boolean fromStart = request.getEntriesCount() > 0 && request.getPrevLogIndex() == 0;
        Message reply =
                node.handleAppendEntriesRequest(fromStart ? withoutApplied(request, (Node) node) : request, done);
        if (!(reply instanceof AppendEntriesResponse response)
                || response.getSuccess()
                || !response.hasLastLogIndex()) {
            return reply;
        }
        long applied = appliedIndex((Node) node);
        if (request.getPrevLogIndex() < applied) {
            return node.handleAppendEntriesRequest(withoutApplied(request, (Node) node), done);
        }
        // The leader continues after the last index that is reported, or else goes back by one entry per round trip.
        return response.getLastLogIndex() < request.getPrevLogIndex()
                ? response
                : response.toBuilder()
                        .setLastLogIndex(Math.max(applied, request.getPrevLogIndex() - CONFLICT_STEP_ENTRIES))
                        .build();
    }

    /** Takes the node's lock. Returns 0 if the node is shutting down. */
    static long appliedIndex(Node node) {
        try {
            return node.getLastAppliedLogIndex();
        } catch (IllegalStateException _) {
            return 0;
        }
    }

    /**
     * A leader that has missed replies sends entries again, which this replica may have compacted since. JRaft takes
     * them for a conflict: it rejects them forever, or fails to truncate them if they begin the log. Applied entries
     * are committed, so they match those of the leader.
     */
    private static AppendEntriesRequest withoutApplied(AppendEntriesRequest request, Node node) {
        long applied = appliedIndex(node);
        long knownCount = applied - request.getPrevLogIndex();
        if (knownCount <= 0) {
            return request;
        }
        AppendEntriesRequest.Builder rest = request.toBuilder().clearEntries();
        if (knownCount >= request.getEntriesCount()) {
            // A heartbeat that matches every log, so that JRaft checks only the term.
            return rest.setPrevLogIndex(0).setPrevLogTerm(0).clearData().build();
        }
        List<EntryMeta> known = request.getEntriesList().subList(0, (int) knownCount);
        int knownBytes =
                Math.toIntExact(known.stream().mapToLong(EntryMeta::getDataLen).sum());
        return rest.setPrevLogIndex(applied)
                .setPrevLogTerm(known.getLast().getTerm())
                .addAllEntries(request.getEntriesList().subList(known.size(), request.getEntriesCount()))
                .setData(request.getData().substring(knownBytes))
                .build();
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
