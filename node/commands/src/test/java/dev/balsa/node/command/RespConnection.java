package dev.balsa.node.command;

import dev.balsa.testkit.RawClient;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** A connection to a local server. Owned by one test. */
class RespConnection implements Server {
    private final RawClient client;

    /** Connects as soon as the server listens. */
    RespConnection(int port) {
        client = RawClient.connect(port);
    }

    @Override
    public Reply call(List<String> request) throws IOException {
        send(request);
        return receive();
    }

    /** Sends a request without waiting for its reply. */
    void send(List<String> request) throws IOException {
        client.send(request.toArray(String[]::new));
    }

    Reply receive() throws IOException {
        return Reply.read(new ByteArrayInputStream(client.bytes()));
    }

    /** Returns whether unread data is available. */
    boolean hasMore() throws IOException {
        return client.hasMore();
    }

    /** Returns the raw reply, one char per byte. */
    String raw(String... request) throws IOException {
        client.send(request);
        return new String(client.bytes(), StandardCharsets.ISO_8859_1);
    }

    @Override
    public void protocol(int version) throws IOException {
        call("HELLO", String.valueOf(version));
    }

    /** Waits in real time, because a real server has no virtual clock. */
    @Override
    public void pass(long millis) {
        long until = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
        for (long left = until - System.nanoTime(); left > 0; left = until - System.nanoTime()) {
            LockSupport.parkNanos(left);
        }
    }

    @Override
    public void close() throws IOException {
        client.close();
    }
}
