package dev.balsa.chaos.cluster;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;

/**
 * Ports for servers that start later or restart. Each is held by a socket that neither listens nor connects. Linux then
 * assigns the port to no other socket, but lets a server with SO_REUSEADDR bind it. Owned by the test's thread.
 */
final class ReservedPorts implements AutoCloseable {
    private static final boolean IS_LINUX = System.getProperty("os.name", "").equals("Linux");

    private final List<Socket> sockets = new ArrayList<>();

    /** Returns a free port of the host that differs from all earlier ones. */
    int reserve(String host) throws IOException {
        Socket socket = new Socket();
        sockets.add(socket);
        socket.bind(new InetSocketAddress(host, 0));
        socket.setReuseAddress(true);
        int port = socket.getLocalPort();
        if (IS_LINUX) {
            return port;
        }
        // Elsewhere the socket would block the server.
        socket.close();
        return sockets.stream().filter(other -> other.getLocalPort() == port).count() == 1 ? port : reserve(host);
    }

    @Override
    public void close() throws IOException {
        for (Socket socket : sockets) {
            socket.close();
        }
    }
}
