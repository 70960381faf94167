package dev.balsa.node.metrics;

import dev.balsa.proxy.http.MetricsSource;
import dev.balsa.proxy.metrics.MetricsText;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** What a node says to Prometheus and to probes. No group's loop is waited for. Immutable. */
public record NodeMetrics(Supplier<NodeSample> readings, Readiness readiness) implements MetricsSource {
    @Override
    public @Nullable String unready() {
        return readiness.unready();
    }

    @Override
    public void write(MetricsText text) {
        text.all(NodeTable.ALL, readings.get());
    }
}
