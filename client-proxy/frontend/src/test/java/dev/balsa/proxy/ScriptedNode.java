package dev.balsa.proxy;

import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.cluster.ClusterMapCodec;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespDecoder;
import dev.balsa.proto.resp.RespLimits;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A node whose replies are scripted by the test. The script receives a request's words and returns the reply text or
 * one of the constants. A PING on a tracking link is passed as {@code PING OF TRACKING}.
 */
public final class ScriptedNode implements AutoCloseable {
    /** Never reply. */
    public static final String SILENCE = "silence";
    /** Close the connection instead of replying. */
    public static final String CLOSE = "close";

    private final ServerSocket server;
    private final List<Socket> sockets = new CopyOnWriteArrayList<>();
    private final List<Socket> tracking = new CopyOnWriteArrayList<>();
    private final List<Socket> confirmed = new CopyOnWriteArrayList<>();
    private volatile Function<String, String> script;
    /** All requests received, except the handshake and PING. */
    public final List<String> asked = new CopyOnWriteArrayList<>();

    /** The recovery generation, or -1 to imitate a release that does not report it. */
    public volatile int generation = -1;

    public ScriptedNode(Function<String, String> script) throws IOException {
        this.script = script;
        server = new ServerSocket(0, 64, InetAddress.getLoopbackAddress());
        Thread.ofVirtual().start(this::accept);
    }

    public String address() {
        return "127.0.0.1:" + server.getLocalPort();
    }

    public int port() {
        return server.getLocalPort();
    }

    /** Returns the CLUSTER SLOTS element for a range that this node leads. */
    public String leads(int first, int last) {
        return "*3\r\n:" + first + "\r\n:" + last + "\r\n*3\r\n$9\r\n127.0.0.1\r\n:" + port() + "\r\n$2\r\nid\r\n";
    }

    /** Returns the reply to BALSA MAP. */
    public static String reply(ClusterMap map) {
        byte[] bytes = ClusterMapCodec.encode(map);
        return "$" + bytes.length + "\r\n" + new String(bytes, StandardCharsets.ISO_8859_1) + "\r\n";
    }

    public void script(Function<String, String> next) {
        script = next;
    }

    /** Closes all connections and keeps listening. */
    public void dropConnections() throws IOException {
        // Connections accepted in the meantime stay open.
        for (Socket socket : List.copyOf(sockets)) {
            socket.close();
            forget(socket);
        }
    }

    private void forget(Socket socket) {
        sockets.remove(socket);
        tracking.remove(socket);
        confirmed.remove(socket);
    }

    /** Returns whether a link has enabled tracking and has received a reply since. */
    public boolean sendsChanges() {
        return !confirmed.isEmpty();
    }

    /** Sends an invalidation to the tracking links (BALSA TRACK). A null key invalidates all keys. */
    public void changed(@Nullable String key) throws IOException {
        String keys = key == null ? "_\r\n" : "*1\r\n$" + key.length() + "\r\n" + key + "\r\n";
        for (Socket socket : tracking) {
            write(socket, ">3\r\n$10\r\ninvalidate\r\n" + keys + ":0\r\n");
        }
    }

    private static void write(Socket socket, String bytes) throws IOException {
        socket.getOutputStream().write(bytes.getBytes(StandardCharsets.ISO_8859_1));
    }

    private void accept() {
        try {
            while (true) {
                Socket socket = server.accept();
                sockets.add(socket);
                Thread.ofVirtual().start(() -> serve(socket));
            }
        } catch (IOException _) {
            // Closed by the test.
        }
    }

    private void serve(Socket socket) {
        RespDecoder decoder = new RespDecoder(RespLimits.DEFAULT);
        Args args = new Args();
        byte[] bytes = new byte[1 << 16];
        int to = 0;
        try (socket) {
            while (true) {
                int n = socket.getInputStream().read(bytes, to, bytes.length - to);
                if (n < 0) {
                    return;
                }
                to += n;
                int from = 0;
                int length = decoder.decode(bytes, from, to, args);
                while (length > 0) {
                    if (!answer(socket, args.toString())) {
                        return;
                    }
                    from += length;
                    length = from == to ? 0 : decoder.decode(bytes, from, to, args);
                }
                System.arraycopy(bytes, from, bytes, 0, to - from);
                to -= from;
                if (to == bytes.length) {
                    bytes = Arrays.copyOf(bytes, to * 2);
                }
            }
        } catch (IOException _) {
            // Closed by the peer or by the test.
        } finally {
            forget(socket);
        }
    }

    private boolean answer(Socket socket, String request) throws IOException {
        boolean greeting = request.startsWith("PING") || request.startsWith("SELECT");
        if (request.startsWith("CLIENT SETINFO") || request.startsWith("HELLO") || request.startsWith("AUTH")) {
            // A frontend's handshake. The script may record it but does not determine the reply.
            var _ = script.apply(request);
            write(socket, "+OK\r\n");
            return true;
        }
        if (request.equals("BALSA GENERATION")) {
            write(socket, generation < 0 ? "-ERR unknown subcommand\r\n" : ":" + generation + "\r\n");
            return true;
        }
        if (request.startsWith("BALSA PEER") || request.startsWith("BALSA CONFIG")) {
            // The scripts imitate the previous release.
            write(socket, "-ERR unknown subcommand\r\n");
            return true;
        }
        if (!greeting) {
            asked.add(request);
        }
        if (request.startsWith("BALSA TRACK")) {
            tracking.add(socket);
        }
        String reply = script.apply(greeting && tracking.contains(socket) ? request + " OF TRACKING" : request);
        if (reply.equals(CLOSE)) {
            return false;
        }
        if (!reply.equals(SILENCE)) {
            write(socket, !reply.isEmpty() || !greeting ? reply : request.equals("PING") ? "+PONG\r\n" : "+OK\r\n");
            if (greeting && tracking.contains(socket)) {
                confirmed.add(socket);
            }
        }
        return true;
    }

    @Override
    public void close() throws IOException {
        server.close();
        dropConnections();
    }
}
