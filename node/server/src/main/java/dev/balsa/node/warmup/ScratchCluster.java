package dev.balsa.node.warmup;

import dev.balsa.node.Node;
import dev.balsa.node.NodeMain;
import dev.balsa.node.bootstrap.NodeIdentity;
import dev.balsa.node.config.NodeConfig;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proxy.Proxy;
import dev.balsa.proxy.ProxyConfig;
import dev.balsa.proxy.connection.RespServer;
import dev.balsa.proxy.frontend.FrontendSettings;
import dev.balsa.proxy.transport.IoTransport;
import io.netty.channel.EventLoopGroup;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Temporary nodes inside this process, and optionally a proxy. They share no state and no settings with the real
 * server. They listen on ephemeral loopback ports, and require a random password that exists only in memory. Used by
 * one thread.
 */
final class ScratchCluster implements AutoCloseable {
    static final String HOST = "127.0.0.1";
    private static final int START_SECONDS_MAX = 10;

    record Shape(int nodes, int groups, boolean proxy, IoTransport transport) {}

    private final String password = NodeIdentity.random();
    private final Deque<Closeable> parts = new ArrayDeque<>();
    private final List<Node> nodes = new ArrayList<>();
    private final List<Integer> clientPorts = new ArrayList<>();
    private final ScratchLogs logs;

    ScratchCluster(ScratchLogs logs) {
        this.logs = logs;
    }

    /** Starts the cluster, or a part of it if {@code wanted} becomes false. */
    void start(Shape shape, Path directory, BooleanSupplier wanted) throws IOException {
        List<ClusterMap.Node> members = new ArrayList<>();
        while (members.size() < shape.nodes()) {
            members.add(new ClusterMap.Node(NodeIdentity.random(), HOST, reserve(), reserve(), reserve()));
        }
        for (ClusterMap.Node member : members) {
            if (wanted.getAsBoolean()) {
                Node node = NodeMain.startGuest(config(shape, directory, member, members));
                parts.push(node::close);
                nodes.add(node);
            }
        }
        if (!shape.proxy()) {
            members.forEach(member -> clientPorts.add(member.port()));
        } else if (wanted.getAsBoolean()) {
            clientPorts.add(startProxy(shape.transport(), members));
        }
    }

    /**
     * Binds an ephemeral port without listening on it. On Linux a scratch node can still listen there, but the port is
     * not assigned to anyone else until the cluster is closed.
     */
    private int reserve() throws IOException {
        Socket socket = new Socket();
        parts.push(socket);
        socket.setReuseAddress(true);
        socket.bind(new InetSocketAddress(InetAddress.ofLiteral(HOST), 0));
        logs.claim(HOST + ":" + socket.getLocalPort());
        return socket.getLocalPort();
    }

    private NodeConfig config(Shape shape, Path directory, ClusterMap.Node self, List<ClusterMap.Node> members) {
        List<String> words = new ArrayList<>(List.of(
                "--dir",
                directory.resolve(self.id()).toString(),
                "--bind",
                HOST,
                "--port",
                Integer.toString(self.port()),
                "--raft-port",
                Integer.toString(self.raftPort()),
                "--requirepass",
                password,
                "--cluster-secret",
                password,
                "--groups",
                Integer.toString(shape.groups()),
                "--io-transport",
                shape.transport().toString(),
                "--maxclients",
                "200",
                "--dbfilename",
                "",
                "--disk-reserve-bytes",
                "0",
                "--arena-max-bytes",
                "256mb",
                "--log-memory-max-bytes",
                "1mb"));
        if (members.size() > 1 || shape.proxy()) {
            words.addAll(List.of("--node-id", self.id()));
            members.forEach(member -> words.addAll(List.of(
                    "--cluster-node",
                    member.id(),
                    HOST,
                    Integer.toString(member.port()),
                    Integer.toString(member.clusterPort()),
                    Integer.toString(member.raftPort()))));
        }
        return NodeConfig.load(null, words);
    }

    private int startProxy(IoTransport transport, List<ClusterMap.Node> members) throws IOException {
        EventLoopGroup loops = RespServer.newLoops(1, transport);
        parts.push(() -> loops.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly(2, TimeUnit.SECONDS));
        List<String> seeds =
                members.stream().map(ClusterMap.Node::clusterAddress).toList();
        ProxyConfig config = new ProxyConfig(
                seeds,
                List.of(HOST),
                reserve(),
                1,
                transport,
                password,
                START_SECONDS_MAX,
                Map.of(),
                null,
                new FrontendSettings().requirepass(password));
        Proxy proxy = Proxy.start(config, loops, () -> {});
        parts.push(proxy::close);
        return proxy.port();
    }

    List<Integer> clientPorts() {
        return clientPorts;
    }

    String password() {
        return password;
    }

    void checkHealth() throws IOException {
        if (nodes.stream().anyMatch(Node::isStopped)) {
            throw new IOException("a scratch node has failed");
        }
    }

    boolean isReady() throws IOException {
        checkHealth();
        return nodes.stream().map(Host.OfNode::new).allMatch(Host::isReady);
    }

    @Override
    public void close() throws IOException {
        Closeable part = parts.poll();
        if (part != null) {
            // Closes the remaining parts even if this one fails.
            try (ScratchCluster _ = this) {
                part.close();
            }
        }
    }
}
