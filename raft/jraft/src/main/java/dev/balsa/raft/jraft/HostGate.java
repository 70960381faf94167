package dev.balsa.raft.jraft;

import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.InstallSnapshotRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.TimeoutNowRequest;
import com.google.protobuf.Message;
import dev.balsa.raft.jraft.rpc.RequestGate;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Applies the {@link OldCopyCheck} and the {@link CommitGuard} of each replica to Raft's requests. Thread-safe. */
final class HostGate implements RequestGate {
    private static final String NOT_OPEN = "the group is not open";

    private final Function<String, @Nullable JRaftGroup> groups;

    HostGate(Function<String, @Nullable JRaftGroup> groups) {
        this.groups = groups;
    }

    @Override
    public @Nullable String refusalToSend(Message request) {
        return switch (request) {
            case AppendEntriesRequest append -> refusalToLead(groups.apply(append.getGroupId()));
            case RequestVoteRequest vote -> refusal(groups.apply(vote.getGroupId()), vote.getPeerId());
            default -> null;
        };
    }

    @Override
    public @Nullable String refusalToHandle(Message request) {
        return switch (request) {
            case AppendEntriesRequest append -> refusalToAppend(append);
            case InstallSnapshotRequest install -> refusalToInstall(install);
            case RequestVoteRequest vote -> refusal(groups.apply(vote.getGroupId()), vote.getServerId());
            case TimeoutNowRequest transfer -> refusal(groups.apply(transfer.getGroupId()), transfer.getServerId());
            default -> null;
        };
    }

    /** A leader that turns out to be outdated loses its quorum, and steps down. */
    private static @Nullable String refusalToLead(@Nullable JRaftGroup group) {
        return group == null ? null : group.oldCopyCheck().problem();
    }

    private static @Nullable String refusal(@Nullable JRaftGroup group, String peer) {
        return group == null ? NOT_OPEN : group.oldCopyCheck().refusal(peer);
    }

    private @Nullable String refusalToAppend(AppendEntriesRequest request) {
        JRaftGroup group = groups.apply(request.getGroupId());
        String refusal = refusal(group, request.getServerId());
        if (group == null || refusal != null) {
            return refusal;
        }
        group.oldCopyCheck().onLeaderRequest(request.getTerm());
        return group.commitGuard().refusal(request);
    }

    private @Nullable String refusalToInstall(InstallSnapshotRequest request) {
        JRaftGroup group = groups.apply(request.getGroupId());
        String refusal = refusal(group, request.getServerId());
        if (group == null || refusal != null) {
            return refusal;
        }
        LogId last = new LogId(
                request.getMeta().getLastIncludedIndex(), request.getMeta().getLastIncludedTerm());
        return group.commitGuard().refusal(request.getServerId(), request.getTerm(), last);
    }
}
