package dev.balsa.node.client;

import dev.balsa.node.status.ClusterReport;
import dev.balsa.node.status.ClusterReport.Answer;
import dev.balsa.node.status.NodeStatus;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.cluster.ClusterMapCodec;
import dev.balsa.proto.error.UserError;
import dev.balsa.proto.internal.InternalCommand;
import dev.balsa.proto.internal.PlainValues;
import dev.balsa.proto.internal.RecordCodec;
import dev.balsa.proto.resp.RespReply;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/** Queries the nodes of a cluster from outside, concurrently. Stateless. */
public final class StatusQuery {
    private static final int TIMEOUT_MILLIS = 2_000;

    private StatusQuery() {}

    public static ClusterReport ask(String address, ConnectOptions access) {
        return ask(address, access, List.of());
    }

    /**
     * Fetches the map from {@code address}, then queries every node in it.
     *
     * @param questions additional commands to send to each node
     */
    public static ClusterReport ask(String address, ConnectOptions access, List<List<String>> questions) {
        ClusterMap map;
        try (RespClient client = RespClient.open(address, access, TIMEOUT_MILLIS)) {
            map = map(client, address);
        } catch (IOException e) {
            throw ConnectionErrors.of(address, access, e);
        } catch (UserError e) {
            throw ConnectionErrors.explain(address, e);
        }
        List<Future<Answer>> answers;
        try (ExecutorService all = Executors.newVirtualThreadPerTaskExecutor()) {
            answers = map.nodes().stream()
                    .map(node -> all.submit(() -> ask(node, access, questions)))
                    .toList();
        }
        return new ClusterReport(map, answers.stream().map(Future::resultNow).toList());
    }

    /** Fetches a server's current cluster map. */
    public static ClusterMap map(RespClient client, String address) throws IOException {
        if (!(client.ask(InternalCommand.MAP.array()) instanceof RespReply.Bulk(byte[] bytes))) {
            throw new UserError(address + " returned no cluster map");
        }
        return ClusterMapCodec.decode(bytes);
    }

    private static Answer ask(ClusterMap.Node node, ConnectOptions access, List<List<String>> questions) {
        try (RespClient client = RespClient.open(ClusterReport.addressOf(node), access, TIMEOUT_MILLIS)) {
            client.ask("HELLO", "3");
            RespReply status = client.ask(InternalCommand.STATUS.array());
            List<Object> more = new ArrayList<>();
            for (List<String> question : questions) {
                more.add(PlainValues.of(client.exchange(question)));
            }
            return Answer.of(node, status, more);
        } catch (IOException | RuntimeException e) {
            return new Answer(node, null, String.valueOf(e.getMessage()));
        }
    }

    /** BALSA STATUS of the node at the other end. */
    public static NodeStatus status(RespClient client) throws IOException {
        return RecordCodec.read(NodeStatus.class, client.ask(InternalCommand.STATUS.array()));
    }
}
