package dev.balsa.node.command;

import java.io.IOException;
import java.util.List;

/** A server that executes commands: Balsa's engine in this process, or a redis-server process. Owned by one test. */
interface Server extends AutoCloseable {
    /** Sends a request and waits for its reply. Arguments hold one char per byte. */
    Reply call(List<String> request) throws IOException;

    default Reply call(String... request) throws IOException {
        return call(List.of(request));
    }

    /** Chooses RESP2 or RESP3. */
    void protocol(int version) throws IOException;

    /** Returns whether time advances only through {@link #pass}. */
    default boolean hasVirtualTime() {
        return false;
    }

    /** Lets time pass. */
    void pass(long millis) throws IOException;

    @Override
    void close() throws IOException;
}
