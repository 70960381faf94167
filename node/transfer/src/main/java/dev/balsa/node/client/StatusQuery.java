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
import java.net.SocketTimeoutException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Function;

/** Queries the nodes of a cluster from outside, concurrently. Stateless. */
public final class StatusQuery {
    private static final int TIMEOUT_MILLIS = 2_000;
    /** No other node can tell whether the first one is slow or down. */
    private static final int MAP_TIMEOUT_MILLIS = 5_000;

    private static final int SLOW_TIMEOUT_MILLIS = 10_000;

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
        try (RespClient client = RespClient.open(address, access, MAP_TIMEOUT_MILLIS)) {
            map = map(client, address);
        } catch (IOException e) {
            throw ConnectionErrors.of(address, access, e);
        } catch (UserError e) {
            throw ConnectionErrors.explain(address, e);
        }
        List<Attempt> first = concurrently(map.nodes(), node -> ask(node, access, questions, TIMEOUT_MILLIS));
        ClusterReport report =
                new ClusterReport(map, first.stream().map(Attempt::answer).toList());
        if (first.stream().noneMatch(Attempt::timedOut)) {
            return report;
        }
        return new ClusterReport(
                map,
                concurrently(
                        first,
                        attempt -> attempt.timedOut && report.mayBeSlow(attempt.answer.node())
                                ? ask(attempt.answer.node(), access, questions, SLOW_TIMEOUT_MILLIS).answer
                                : attempt.answer));
    }

    private record Attempt(Answer answer, boolean timedOut) {}

    private static <T, R> List<R> concurrently(List<T> items, Function<T, R> query) {
        List<Future<R>> results;
        try (ExecutorService all = Executors.newVirtualThreadPerTaskExecutor()) {
            results = items.stream()
                    .map(item -> all.submit(() -> query.apply(item)))
                    .toList();
        }
        return results.stream().map(Future::resultNow).toList();
    }

    /** Fetches a server's current cluster map. */
    public static ClusterMap map(RespClient client, String address) throws IOException {
        if (!(client.ask(InternalCommand.MAP.array()) instanceof RespReply.Bulk(byte[] bytes))) {
            throw new UserError(address + " returned no cluster map");
        }
        return ClusterMapCodec.decode(bytes);
    }

    private static Attempt ask(
            ClusterMap.Node node, ConnectOptions access, List<List<String>> questions, int timeoutMillis) {
        try (RespClient client = RespClient.open(ClusterReport.addressOf(node), access, timeoutMillis)) {
            client.ask("HELLO", "3");
            RespReply status = client.ask(InternalCommand.STATUS.array());
            List<Object> more = new ArrayList<>();
            for (List<String> question : questions) {
                more.add(PlainValues.of(client.exchange(question)));
            }
            return new Attempt(Answer.of(node, status, more), false);
        } catch (IOException | RuntimeException e) {
            return new Attempt(
                    new Answer(node, null, String.valueOf(e.getMessage())), e instanceof SocketTimeoutException);
        }
    }

    /** BALSA STATUS of the node at the other end. */
    public static NodeStatus status(RespClient client) throws IOException {
        return RecordCodec.read(NodeStatus.class, client.ask(InternalCommand.STATUS.array()));
    }
}
