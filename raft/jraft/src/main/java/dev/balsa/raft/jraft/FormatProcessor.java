package dev.balsa.raft.jraft;

import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.rpc.CliRequests.SnapshotRequest;
import com.alipay.sofa.jraft.rpc.RpcRequestClosure;
import com.alipay.sofa.jraft.rpc.RpcRequestProcessor;
import com.alipay.sofa.jraft.rpc.RpcRequests.ErrorResponse;
import com.alipay.sofa.jraft.util.RpcFactoryHelper;
import com.google.protobuf.Message;
import dev.balsa.raft.MemberFormats;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Reports to a leader which entry formats this replica can read, so that the leader sends no entry that would stop a
 * member of an older release. The request is JRaft's SnapshotRequest, which is otherwise unused; the format is the text
 * of the response. Members that predate the request reject it, which means format 1. Thread-safe.
 */
final class FormatProcessor extends RpcRequestProcessor<SnapshotRequest> {
    private static final int ASK_MILLIS_MAX = 1000;

    private final Function<String, @Nullable GroupView> groups;

    FormatProcessor(Function<String, @Nullable GroupView> groups) {
        // On the transport's control lane.
        super(null, ErrorResponse.getDefaultInstance());
        this.groups = groups;
    }

    @Override
    public Message processRequest(SnapshotRequest request, RpcRequestClosure done) {
        GroupView group = groups.apply(request.getGroupId());
        return group == null
                ? RpcFactoryHelper.responseFactory()
                        .newResponse(defaultResp(), RaftError.ENOENT, "group %s is not open", request.getGroupId())
                : ErrorResponse.newBuilder()
                        .setErrorCode(0)
                        .setErrorMsg(Integer.toString(group.machine().entryFormat()))
                        .build();
    }

    @Override
    public String interest() {
        return SnapshotRequest.class.getName();
    }

    /** Queries the other members one at a time, on a separate thread. */
    static CompletableFuture<MemberFormats> ask(RpcPort port, GroupView group) {
        CompletableFuture<MemberFormats> answer = new CompletableFuture<>();
        Thread.ofVirtual().name("raft-" + group.name() + "-formats").start(() -> {
            try {
                answer.complete(askAll(port, group));
            } catch (RuntimeException e) {
                answer.completeExceptionally(e);
            }
        });
        return answer;
    }

    private static MemberFormats askAll(RpcPort port, GroupView group) {
        int lowest = group.machine().entryFormat();
        List<String> members = group.members();
        boolean complete = !members.isEmpty();
        for (String member : members) {
            if (!member.equals(group.self())) {
                int format = ask(port, group.name(), member);
                complete &= format > 0;
                lowest = format > 0 ? Math.min(lowest, format) : lowest;
            }
        }
        return new MemberFormats(lowest, complete);
    }

    /** Returns the member's format, or 0 if it is unknown. */
    private static int ask(RpcPort port, String group, String member) {
        SnapshotRequest question =
                SnapshotRequest.newBuilder().setGroupId(group).setPeerId(member).build();
        try {
            return port.ask(Endpoints.parse(member), question, ASK_MILLIS_MAX) instanceof ErrorResponse answer
                            && answer.getErrorCode() == 0
                    ? Integer.parseInt(answer.getErrorMsg())
                    : 0;
        } catch (RemotingException e) {
            return RpcPort.isUnknownRequest(e) ? 1 : 0;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return 0;
        }
    }
}
