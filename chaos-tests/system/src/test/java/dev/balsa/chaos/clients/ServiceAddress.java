package dev.balsa.chaos.clients;

import dev.balsa.chaos.cluster.NodeProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;

/**
 * A TCP load balancer in front of the nodes' plain ports, like a Kubernetes service. It assigns connections round-robin
 * and skips nodes that refuse them. It also records the connections that a node ended. Thread-safe.
 */
final class ServiceAddress implements AutoCloseable {
    private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.ofLiteral("127.0.0.1"));
    private final Deque<NodeProcess> rotation;
    private final List<NodeProcess> fallback;
    private final Set<Integer> used = ConcurrentHashMap.newKeySet();
    private final Queue<Cut> cuts = new ConcurrentLinkedQueue<>();

    /**
     * A connection that was ended by its node.
     *
     * @param lastRequest the client's last consecutive bytes, whose reply it may not have received
     */
    record Cut(int node, String lastRequest) {}

    /** @param fallback the nodes to use when none of {@code nodes} accepts a connection */
    ServiceAddress(List<NodeProcess> nodes, List<NodeProcess> fallback) throws IOException {
        this.rotation = new ArrayDeque<>(nodes);
        this.fallback = fallback;
        Thread.startVirtualThread(this::accept);
    }

    int port() {
        return listener.getLocalPort();
    }

    /** Returns the numbers of the nodes that have received a connection. */
    Set<Integer> used() {
        return Set.copyOf(used);
    }

    List<Cut> cuts() {
        return List.copyOf(cuts);
    }

    private void accept() {
        try {
            while (true) {
                Socket client = listener.accept();
                List<NodeProcess> candidates =
                        Stream.concat(rotation.stream(), fallback.stream()).toList();
                rotation.add(rotation.remove());
                Thread.startVirtualThread(() -> serve(client, candidates));
            }
        } catch (IOException _) {
            // The listener was closed.
        }
    }

    private void serve(Socket client, List<NodeProcess> candidates) {
        for (NodeProcess node : candidates) {
            try (Socket server = new Socket(node.ports().host(), node.ports().plain());
                    client) {
                used.add(node.number());
                new Relay(client, server).run(node.number());
                return;
            } catch (IOException _) {
                // The node is down, so try the next one.
            }
        }
    }

    @Override
    public void close() throws IOException {
        listener.close();
    }

    /** Copies the bytes of one connection in both directions. */
    private final class Relay {
        private final Socket client;
        private final Socket server;
        private final StringBuilder lastRequest = new StringBuilder();
        private boolean answered;
        private volatile boolean clientLeft;

        Relay(Socket client, Socket server) throws IOException {
            this.client = client;
            this.server = server;
            client.setTcpNoDelay(true);
            server.setTcpNoDelay(true);
        }

        void run(int node) {
            Thread.startVirtualThread(this::copyRequests);
            byte[] buffer = new byte[16_384];
            for (int count; (count = read(server, buffer)) > 0; ) {
                replied();
                write(client, buffer, count);
            }
            if (!clientLeft) {
                cuts.add(new Cut(node, lastRequest()));
            }
        }

        private void copyRequests() {
            byte[] buffer = new byte[16_384];
            for (int count; (count = read(client, buffer)) > 0; ) {
                requested(new String(buffer, 0, count, StandardCharsets.ISO_8859_1));
                write(server, buffer, count);
            }
            clientLeft = true;
            try {
                server.close();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        private synchronized void requested(String bytes) {
            if (answered) {
                lastRequest.setLength(0);
            }
            answered = false;
            lastRequest.append(bytes);
        }

        private synchronized void replied() {
            answered = true;
        }

        private synchronized String lastRequest() {
            return lastRequest.toString();
        }
    }

    /** Returns -1 when the connection has ended, for whatever reason. */
    private static int read(Socket socket, byte[] buffer) {
        try {
            return socket.getInputStream().read(buffer);
        } catch (IOException _) {
            return -1;
        }
    }

    private static void write(Socket socket, byte[] buffer, int count) {
        try {
            socket.getOutputStream().write(buffer, 0, count);
        } catch (IOException _) {
            // The reader of this socket notices the end of the connection.
        }
    }
}
