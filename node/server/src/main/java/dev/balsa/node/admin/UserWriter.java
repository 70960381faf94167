package dev.balsa.node.admin;

import dev.balsa.node.controller.MetadataStore;
import dev.balsa.proto.internal.InternalCommand;
import dev.balsa.proto.resp.RespReply;
import dev.balsa.proxy.acl.Definition;
import dev.balsa.proxy.acl.Plan;
import dev.balsa.proxy.acl.Users;
import java.io.IOException;
import java.util.List;

/** Changes the cluster's users on behalf of the node itself. Immutable; its methods block. */
public record UserWriter(MetadataStore metadata, Users users) {
    /** Adopts the committed users. */
    void catchUp() throws IOException, InterruptedException {
        users.take(Definition.of(call(InternalCommand.GET_USERS.words())));
    }

    /** Commits a change, and adopts the result. Returns false after a conflict, which needs a new plan. */
    public boolean write(Plan.Change change) throws IOException, InterruptedException {
        return users.takeOutcome(change, call(change.command()));
    }

    private List<RespReply> call(List<byte[]> command) throws IOException, InterruptedException {
        return ((RespReply.Array) metadata.cluster().call(metadata.replica().id(), command)).items();
    }
}
