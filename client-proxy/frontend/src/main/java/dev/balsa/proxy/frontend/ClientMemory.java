package dev.balsa.proxy.frontend;

import java.util.concurrent.atomic.AtomicLong;

/**
 * Tracks the memory of all client connections of this process against {@code maxmemory-clients}. Each connection
 * reports its share. Thread-safe.
 */
public final class ClientMemory {
    private final FrontendSettings settings;
    private final AtomicLong bytes = new AtomicLong();

    ClientMemory(FrontendSettings settings) {
        this.settings = settings;
    }

    public void add(long delta) {
        bytes.addAndGet(delta);
    }

    long bytes() {
        return bytes.get();
    }

    public boolean isExceeded() {
        long max = settings.clientsMaxBytes();
        return max > 0 && bytes.get() > max;
    }
}
