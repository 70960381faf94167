package dev.balsa.node.metrics;

import dev.balsa.node.metrics.History.Kind;
import dev.balsa.node.replica.GroupStats;
import dev.balsa.proto.resp.RespWriter;
import dev.balsa.proxy.frontend.FrontendStats;
import dev.balsa.proxy.latency.LatencyBuckets;
import dev.balsa.proxy.metrics.Jvm;
import java.io.File;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/** The metrics of BALSA HISTORY. One thread takes the samples; any thread may read them. */
public final class NodeHistory {
    /**
     * The sources of one point.
     *
     * @param latencies the requests since the previous point
     */
    private record Sources(NodeSample node, LatencyBuckets latencies, long diskFreeBytes, long diskBytes) {
        FrontendStats stats() {
            return node.frontend().stats();
        }

        long errors(boolean withLinks) {
            return stats().errorStats(withLinks).values().stream()
                    .mapToLong(Long::longValue)
                    .sum();
        }
    }

    private record Row(String name, Kind kind, ToLongFunction<Sources> source) {}

    private final List<Row> rows = List.of(
            new Row("requests", Kind.RATE, now -> now.stats().commandsProcessed()),
            new Row(
                    "request-micros",
                    Kind.RATE,
                    now -> now.stats().commandStats().stream()
                                    .mapToLong(FrontendStats.CommandStat::nanos)
                                    .sum()
                            / 1_000),
            new Row("input-bytes", Kind.RATE, now -> now.stats().netInputBytes()),
            new Row("output-bytes", Kind.RATE, now -> now.stats().netOutputBytes()),
            new Row("clients", Kind.GAUGE, now -> now.node.frontend().clients().count()),
            new Row("keys", Kind.GAUGE, now -> now.node.sum(GroupStats::keyCount)),
            new Row("used-bytes", Kind.GAUGE, now -> now.node.usedBytes()),
            new Row("resident-bytes", Kind.GAUGE, now -> now.node.residentBytes()),
            new Row("heap-bytes", Kind.GAUGE, _ -> Jvm.now().heapUsedBytes()),
            new Row("cpu-millis", Kind.RATE, now -> (long) (1_000
                    * (now.node.process().userSeconds() + now.node.process().systemSeconds()))),
            new Row("commands", Kind.RATE, now -> now.node.stats().total()),
            new Row("p50-micros", Kind.GAUGE, now -> now.latencies.percentile(0.5) / 1_000),
            new Row("p99-micros", Kind.PEAK, now -> now.latencies.percentile(0.99) / 1_000),
            new Row(
                    "application-clients",
                    Kind.GAUGE,
                    now -> now.node.frontend().clients().applications().size()),
            new Row("errors", Kind.COUNT, now -> now.errors(false)),
            new Row("link-errors", Kind.COUNT, now -> now.errors(true) - now.errors(false)),
            new Row("hits", Kind.COUNT, ofGroups(GroupStats::hits, _ -> true)),
            new Row("misses", Kind.COUNT, ofGroups(GroupStats::misses, _ -> true)),
            // Every replica removes these keys, so only the leader counts them.
            new Row("evictions", Kind.COUNT, ofGroups(GroupStats::evictedKeys, GroupState::leads)),
            new Row("expirations", Kind.COUNT, ofGroups(GroupStats::expiredKeys, GroupState::leads)),
            new Row("maxmemory-bytes", Kind.PEAK, now -> now.node.maxMemoryBytes()),
            new Row("disk-free-bytes", Kind.GAUGE, Sources::diskFreeBytes),
            new Row("disk-bytes", Kind.GAUGE, Sources::diskBytes),
            new Row(
                    "disk-reserve-bytes",
                    Kind.GAUGE,
                    now -> now.node.node().config().diskReserveBytes()),
            new Row("tier-used-bytes", Kind.GAUGE, now -> now.node.tier().usedBytes()),
            new Row("tier-max-bytes", Kind.PEAK, now -> now.node.tier().maxBytes()),
            new Row("tier-reads", Kind.COUNT, now -> now.node.tier().reads()));
    private final History history = new History(
            rows.stream().map(row -> new History.Column(row.name, row.kind)).toList());
    private LatencyBuckets latencies = new LatencyBuckets();

    /** Records a point if one is due. Call it about once per second. */
    public void sample(NodeSample now) {
        if (!history.isDue(now.millis())) {
            return;
        }
        LatencyBuckets total = now.frontend().stats().requestTimes();
        File directory = now.node().config().dir().toFile();
        Sources sources =
                new Sources(now, total.since(latencies), directory.getUsableSpace(), directory.getTotalSpace());
        latencies = total;
        history.take(
                now.millis(),
                rows.stream().mapToLong(row -> row.source.applyAsLong(sources)).toArray());
    }

    /** Writes the reply to BALSA HISTORY. */
    public void write(RespWriter reply, long seconds) {
        history.write(reply, seconds);
    }

    /** Returns a counter that adds up the increases of the selected replicas. The selection may change at any time. */
    private static ToLongFunction<Sources> ofGroups(ToLongFunction<GroupStats> counter, Predicate<GroupState> counts) {
        return new ToLongFunction<>() {
            private final Map<Integer, Long> last = new HashMap<>();
            private long total;

            @Override
            public long applyAsLong(Sources now) {
                for (GroupState group : now.node.groups()) {
                    long value = counter.applyAsLong(group.data());
                    Long before = last.put(group.id(), value);
                    total += before != null && counts.test(group) ? Math.max(0, value - before) : 0;
                }
                return total;
            }
        };
    }
}
