package dev.balsa.testkit;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;

/**
 * Reserves ports of 127.0.0.1 for servers that start later or restart. While this process lives, a reserved port is not
 * assigned to any other socket, whether listening or outgoing. Thread-safe.
 */
public final class Ports {
    /**
     * True where a bound socket that neither listens nor connects does not block a server, if both set SO_REUSEADDR.
     */
    private static final boolean HELD = System.getProperty("os.name", "").equals("Linux");
    /** Below the ephemeral port range, in which {@code balsa up} would substitute other ports. */
    private static final int FROM = 10_000;

    private static final int TO = 32_000;
    private static final int RAFT_PORT_DISTANCE = 10_000;

    private static final Set<Integer> GIVEN = new HashSet<>();
    private static final List<Socket> SOCKETS = new ArrayList<>();

    private Ports() {}

    /** Returns a new port, and reserves the default Raft port of a server that listens on it. */
    public static int free() {
        return free(0, RAFT_PORT_DISTANCE);
    }

    /** Returns a port such that the ports at all these distances from it are free, and reserves those. */
    public static synchronized int free(int... distances) {
        int farthest = IntStream.of(distances).max().orElse(0);
        while (true) {
            int port = ThreadLocalRandom.current().nextInt(FROM, TO - farthest);
            List<Socket> held = new ArrayList<>();
            try {
                for (int distance : distances) {
                    held.add(hold(port + distance));
                }
                SOCKETS.addAll(held);
                return port;
            } catch (IOException taken) {
                held.forEach(Ports::close);
            }
        }
    }

    private static Socket hold(int port) throws IOException {
        Socket socket = new Socket();
        try {
            // Bind exclusively first: two sockets with SO_REUSEADDR could get the same port.
            socket.setReuseAddress(false);
            socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
            socket.setReuseAddress(true);
            if (!GIVEN.add(port)) {
                throw new IOException(port + " was given before");
            }
        } catch (IOException taken) {
            socket.close();
            throw taken;
        }
        if (!HELD) {
            socket.close();
        }
        return socket;
    }

    private static void close(Socket socket) {
        try {
            socket.close();
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
    }
}
