package dev.balsa.raft.jraft;

import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.rpc.RaftServerService;
import com.alipay.sofa.jraft.rpc.RpcRequestClosure;
import com.alipay.sofa.jraft.rpc.RpcRequests.ReadIndexRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.ReadIndexResponse;
import com.alipay.sofa.jraft.rpc.RpcResponseClosureAdapter;
import com.alipay.sofa.jraft.rpc.impl.core.ReadIndexRequestProcessor;
import com.google.protobuf.Message;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Answers the ReadIndex request of a follower, subject to {@link JRaftGroup#readIndexCheck}. Thread-safe. */
final class ReadIndexProcessor extends ReadIndexRequestProcessor {
    private final Function<String, @Nullable JRaftGroup> groups;

    ReadIndexProcessor(Function<String, @Nullable JRaftGroup> groups) {
        super(null);
        this.groups = groups;
    }

    @Override
    public @Nullable Message processRequest0(RaftServerService node, ReadIndexRequest request, RpcRequestClosure done) {
        JRaftGroup group = groups.apply(request.getGroupId());
        BooleanSupplier isValid = group == null ? () -> false : group.readIndexCheck();
        node.handleReadIndexRequest(request, new RpcResponseClosureAdapter<ReadIndexResponse>() {
            @Override
            public void run(Status status) {
                if (getResponse() == null) {
                    done.run(status);
                } else if (isValid.getAsBoolean()) {
                    done.sendResponse(getResponse());
                } else {
                    done.run(new Status(RaftError.EAGAIN, "the leadership is changing"));
                }
            }
        });
        return null;
    }
}
