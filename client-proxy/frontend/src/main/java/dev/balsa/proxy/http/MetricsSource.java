package dev.balsa.proxy.http;

import dev.balsa.proxy.metrics.MetricsText;
import org.jspecify.annotations.Nullable;

/** The metrics and readiness of a process. Thread-safe; called one call at a time, on a thread that may block. */
public interface MetricsSource {
    /** Returns one sentence on why the process is not ready for clients, or null if it is ready. */
    @Nullable
    String unready(boolean needsDiskSpace);

    /** Writes all Prometheus metrics. */
    void write(MetricsText text);
}
