package dev.balsa.node.client;

import dev.balsa.node.status.NodeStatus;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.cluster.ClusterMapCodec;
import dev.balsa.proto.error.UserError;
import dev.balsa.proto.internal.InternalCommand;
import dev.balsa.proto.internal.RecordCodec;
import dev.balsa.proto.resp.RespReply;
import java.io.IOException;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The address through which a tool reaches a cluster, with its credentials. It may belong to any node or proxy, so the
 * methods find the address that serves a purpose. They keep the given one if no better one responds. Immutable.
 *
 * @param address {@code host:port}
 */
public record Endpoint(String address, ConnectOptions access) {
    private static final int TIMEOUT_MILLIS = 5_000;

    public String host() {
        return address.substring(0, address.lastIndexOf(':'));
    }

    public int port() {
        return Integer.parseInt(address.substring(address.lastIndexOf(':') + 1));
    }

    /**
     * Returns an address that accepts commands on any key, which a cluster port does not.
     *
     * @throws UserError if the server refuses the credentials
     */
    public Endpoint forAnyKey() throws IOException {
        ClusterMap map = map();
        return firstOf(
                map,
                map.nodes().stream()
                        .filter(node -> node.clusterPort() == port() && node.port() != 0)
                        .map(node -> host() + ":" + node.port()));
    }

    /**
     * Returns an address that supplies a copy of all keys, which a node that lacks some groups does not.
     *
     * @throws UserError if the server refuses the credentials
     */
    public Endpoint forFullCopy() throws IOException {
        ClusterMap map = map();
        if (map.nodes().stream().allMatch(node -> map.hasAllGroups(node.id())) || map.hasAllGroups(nodeId())) {
            return this;
        }
        return firstOf(
                map,
                map.nodes().stream()
                        .filter(node -> map.hasAllGroups(node.id()))
                        .flatMap(node -> IntStream.of(node.port(), node.clusterPort())
                                .filter(port -> port != 0)
                                .mapToObj(port -> node.host() + ":" + port)));
    }

    /** Returns the first candidate that responds and belongs to the same cluster, or this. */
    private Endpoint firstOf(ClusterMap map, Stream<String> candidates) {
        return candidates
                .distinct()
                .map(other -> new Endpoint(other, access))
                .filter(other -> other.isOf(map))
                .findFirst()
                .orElse(this);
    }

    /** Returns an empty string if the server does not give its status. */
    private String nodeId() throws IOException {
        RespReply status = ask(InternalCommand.STATUS);
        return status instanceof RespReply.Error
                ? ""
                : RecordCodec.read(NodeStatus.class, status).id();
    }

    private boolean isOf(ClusterMap map) {
        try {
            return map().nodes().stream().anyMatch(node -> map.node(node.id()) != null);
        } catch (IOException | UserError _) {
            return false;
        }
    }

    private ClusterMap map() throws IOException {
        return ask(InternalCommand.MAP) instanceof RespReply.Bulk(byte[] bytes)
                ? ClusterMapCodec.decode(bytes)
                : ClusterMap.EMPTY;
    }

    /** Returns the reply even if it is an error, because the server may be Redis, or the user may lack permission. */
    private RespReply ask(InternalCommand command) throws IOException {
        try (RespClient client = RespClient.open(address, access, TIMEOUT_MILLIS)) {
            client.send(command.array());
            RespReply reply = client.receive();
            if (reply instanceof RespReply.Error(String line) && line.startsWith("NOAUTH")) {
                throw new UserError(line);
            }
            return reply;
        } catch (IOException e) {
            throw new IOException(ConnectionErrors.explain(address, access, e), e);
        } catch (UserError e) {
            throw ConnectionErrors.explain(address, e);
        }
    }
}
