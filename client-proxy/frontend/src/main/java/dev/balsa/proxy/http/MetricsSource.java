package dev.balsa.proxy.http;

import dev.balsa.proxy.metrics.MetricsText;
import org.jspecify.annotations.Nullable;

/** What a process says of itself. Thread-safe; asked on a thread that may wait, one question at a time. */
public interface MetricsSource {
    /** One sentence that says why clients are better sent elsewhere now; null: they are served. */
    @Nullable String unready();

    /** Writes everything for Prometheus. */
    void write(MetricsText text);
}
