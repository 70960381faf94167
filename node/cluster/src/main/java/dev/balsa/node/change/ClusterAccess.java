package dev.balsa.node.change;

import dev.balsa.node.state.metadata.ClusterSpec;
import dev.balsa.node.status.ClusterReport;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.resp.RespReply;
import java.io.IOException;
import java.util.List;

/**
 * How {@link ClusterAdmin} reaches a cluster. The methods block, and throw an {@code IOException} if a leader or a node
 * does not answer.
 */
public interface ClusterAccess {
    /** Reads the spec linearizably. */
    ClusterSpec spec() throws IOException, InterruptedException;

    /** Queries all nodes of the current map. */
    ClusterReport report() throws IOException, InterruptedException;

    /** Runs an idempotent command on the leader of a group, and outlasts an election. The reply may be an error. */
    RespReply call(int group, List<byte[]> words) throws IOException, InterruptedException;

    /** Runs a node-local command. The reply may be an error. */
    RespReply ask(ClusterMap.Node node, List<byte[]> words) throws IOException, InterruptedException;
}
