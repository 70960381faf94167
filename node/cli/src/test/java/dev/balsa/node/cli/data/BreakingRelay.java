package dev.balsa.node.cli.data;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;

/** A relay in front of a server that breaks each connection after some bytes were sent to the server. */
final class BreakingRelay implements AutoCloseable {
    private static final int LEAST_BYTES = 200_000;
    private static final int MORE_BYTES = 4_000_000;

    private final ServerSocket listening = new ServerSocket(0, 16, InetAddress.getLoopbackAddress());
    private final AtomicInteger broken = new AtomicInteger();
    private final int to;
    private final Random random;

    BreakingRelay(int to, Random random) throws IOException {
        this.to = to;
        this.random = random;
        Thread.startVirtualThread(this::accept);
    }

    int port() {
        return listening.getLocalPort();
    }

    /** Returns the number of broken connections. */
    int broken() {
        return broken.get();
    }

    private void accept() {
        try {
            while (true) {
                Socket client = listening.accept();
                Socket server = new Socket(InetAddress.getLoopbackAddress(), to);
                int bytes = LEAST_BYTES + random.nextInt(MORE_BYTES);
                Thread.startVirtualThread(() -> copy(client, server, bytes));
                Thread.startVirtualThread(() -> copy(server, client, Long.MAX_VALUE));
            }
        } catch (IOException e) {
            // Closed.
        }
    }

    private void copy(Socket from, Socket into, long bytes) {
        byte[] buffer = new byte[16 << 10];
        long left = bytes;
        try (from;
                into) {
            InputStream in = from.getInputStream();
            OutputStream out = into.getOutputStream();
            while (left > 0) {
                int read = in.read(buffer, 0, (int) Math.min(left, buffer.length));
                if (read < 0) {
                    return;
                }
                out.write(buffer, 0, read);
                left -= read;
            }
            broken.incrementAndGet();
        } catch (IOException e) {
            // The other direction was broken.
        }
    }

    @Override
    public void close() throws IOException {
        listening.close();
    }
}
