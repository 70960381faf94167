package dev.balsa.raft.jraft.rpc;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.rpc.RaftServerService;
import com.alipay.sofa.jraft.rpc.RpcRequestClosure;
import com.alipay.sofa.jraft.rpc.RpcRequests.InstallSnapshotRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.InstallSnapshotResponse;
import com.alipay.sofa.jraft.rpc.impl.core.InstallSnapshotRequestProcessor;
import com.google.protobuf.Message;
import org.jspecify.annotations.Nullable;

/**
 * Acknowledges a snapshot whose entries this replica has applied, which a leader sends if it has missed replies.
 * JRaft would download it and refuse to load it, and the leader would send it again forever. Stateless.
 */
final class InstallSnapshotProcessor extends InstallSnapshotRequestProcessor {
    private static final String NO_DOWNLOAD = "curCopier";

    InstallSnapshotProcessor() {
        super(null);
    }

    @Override
    public @Nullable Message processRequest0(
            RaftServerService node, InstallSnapshotRequest request, RpcRequestClosure done) {
        if (request.getMeta().getLastIncludedIndex() > AppendEntriesProcessor.appliedIndex((Node) node)) {
            return install(node, request, done);
        }
        // The reply commits nothing. A deposed leader learns the current term from its next request.
        return InstallSnapshotResponse.newBuilder()
                .setTerm(request.getTerm())
                .setSuccess(true)
                .build();
    }

    /** JRaft accepts a retry while it loads the snapshot, and answers it later, but also throws. */
    private @Nullable Message install(RaftServerService node, InstallSnapshotRequest request, RpcRequestClosure done) {
        try {
            return super.processRequest0(node, request, done);
        } catch (NullPointerException e) {
            if (NO_DOWNLOAD.equals(e.getMessage())) {
                return null;
            }
            throw e;
        }
    }
}
