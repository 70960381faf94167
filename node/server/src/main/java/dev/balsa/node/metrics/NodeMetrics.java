package dev.balsa.node.metrics;

import dev.balsa.proxy.http.MetricsSource;
import dev.balsa.proxy.metrics.MetricsText;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A node's replies to Prometheus scrapes and readiness probes. Never waits for a group's event loop. Immutable. */
public record NodeMetrics(Supplier<NodeSample> readings, Readiness readiness) implements MetricsSource {
    @Override
    public @Nullable String unready(boolean needsDiskSpace) {
        return readiness.unready(needsDiskSpace);
    }

    @Override
    public void write(MetricsText text) {
        text.all(NodeTable.ALL, readings.get());
    }
}
