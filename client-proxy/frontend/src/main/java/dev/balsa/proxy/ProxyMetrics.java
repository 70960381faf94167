package dev.balsa.proxy;

import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.resp.Args;
import dev.balsa.proxy.http.MetricsSource;
import dev.balsa.proxy.metrics.Jvm;
import dev.balsa.proxy.metrics.Metric;
import dev.balsa.proxy.metrics.MetricsText;
import java.lang.management.ManagementFactory;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The proxy's own Prometheus metrics and readiness check. The frontend reports the client metrics. Thread-safe. */
final class ProxyMetrics implements MetricsSource {
    private static final int ANSWER_MILLIS = 1_000;

    private static final List<Metric<Topology>> ALL = List.of(
            Jvm.UP.from(_ -> Jvm.now()),
            Metric.gauge(
                    "redis_uptime_in_seconds",
                    "Time since the process started, in seconds.",
                    _ -> ManagementFactory.getRuntimeMXBean().getUptime() / 1000),
            Metric.gauges(
                    "balsa_memory_bytes",
                    "Memory usage by kind, in bytes.",
                    (_, text) -> text.sample(Jvm.now().heapUsedBytes(), "kind", "heap")),
            Jvm.HEAP_MAX.from(_ -> Jvm.now()),
            Metric.gauges(
                    "balsa_group_has_leader",
                    "1 if this process knows the group's leader, otherwise 0.",
                    ProxyMetrics::leaders));

    private final Topology topology;

    ProxyMetrics(Topology topology) {
        this.topology = topology;
    }

    @Override
    public @Nullable String unready(boolean needsDiskSpace) {
        Map<String, Boolean> answers = new HashMap<>();
        for (ClusterMap.Group group : topology.map().groups()) {
            String leader = topology.leaderAddress(group.id());
            if (leader.isEmpty()) {
                return "group " + group.id() + " has no leader known to this proxy";
            }
            // The last known leader is kept until a client request to it fails, and there may be no clients.
            if (!answers.computeIfAbsent(leader, this::answers)) {
                return "the leader of group " + group.id() + " at " + leader + " does not answer";
            }
        }
        return null;
    }

    private boolean answers(String address) {
        return topology.upstreams()
                .ask(topology.loop(), address, Args.of("PING"))
                .handle((_, failure) -> failure == null)
                .completeOnTimeout(false, ANSWER_MILLIS, TimeUnit.MILLISECONDS)
                .join();
    }

    @Override
    public void write(MetricsText text) {
        text.all(ALL, topology);
    }

    private static void leaders(Topology topology, MetricsText text) {
        for (ClusterMap.Group group : topology.map().groups()) {
            text.sample(topology.leaderAddress(group.id()).isEmpty() ? 0 : 1, "group", Integer.toString(group.id()));
        }
    }
}
