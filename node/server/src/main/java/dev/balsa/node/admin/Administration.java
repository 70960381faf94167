package dev.balsa.node.admin;

import dev.balsa.node.cluster.ClusterCommands;
import dev.balsa.node.command.Commands;
import dev.balsa.node.command.server.CommandCommands;
import dev.balsa.node.controller.NodeLinks;
import dev.balsa.node.health.HealthQuery;
import dev.balsa.node.metrics.CommandStats;
import dev.balsa.node.metrics.LatencyEvents;
import dev.balsa.node.metrics.NodeMetrics;
import dev.balsa.node.metrics.NodeSample;
import dev.balsa.node.metrics.NodeState;
import dev.balsa.node.metrics.OtlpTarget;
import dev.balsa.node.metrics.Readiness;
import dev.balsa.node.metrics.Sampler;
import dev.balsa.node.metrics.SlowLog;
import dev.balsa.node.metrics.SlowRequests;
import dev.balsa.node.metrics.SpanExport;
import dev.balsa.proto.internal.InternalCommand;
import dev.balsa.proxy.backend.ExtraWait;
import dev.balsa.proxy.config.Settings;
import dev.balsa.proxy.http.MetricsSource;
import dev.balsa.proxy.task.PeriodicTask;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Assembles the node's administration commands and metrics. Thread-safe. */
public final class Administration implements AutoCloseable {
    private static final int EXTEND_MILLIS = 500;

    private final NodeState node;
    private final CommandStats stats;
    private final ActiveExpire expire;
    private final AdminBackend backend;
    private final HistoryRecorder historyRecorder;
    private volatile @Nullable PeriodicTask extending;
    private final MetricsSource metrics;

    /**
     * @param slow observes the commands that the groups execute
     * @param events the latency events of the process
     *  @param more the handlers that other components provide
     */
    public Administration(
            NodeState node,
            Settings settings,
            SlowLog slowLog,
            SlowRequests slow,
            LatencyEvents events,
            NodeLinks links,
            ClusterSettings cluster,
            List<AdminRow> more) {
        this.node = node;
        this.stats = slow.stats();
        this.expire = new ActiveExpire(node::expiry);
        Sampler sampler = new Sampler(node);
        StatusSource status = new StatusSource(node, settings);
        BalsaCommands balsa =
                new BalsaCommands(node, status, () -> cluster.frontend().get().users());
        // A scrape must not wait for this node's event loops.
        HealthQuery health = new HealthQuery(
                node::map,
                member -> member.id().equals(node.nodeId())
                        ? CompletableFuture.completedFuture(status.reply())
                        : links.ask(member, InternalCommand.STATUS.args()));
        NodeSample.Sources sources = new NodeSample.Sources(node, settings, stats, slowLog, events, sampler, health);
        Supplier<NodeSample> readings = () -> new NodeSample(sources);
        this.historyRecorder = new HistoryRecorder(readings, sampler, slow);
        this.metrics = new NodeMetrics(readings, new Readiness(node, links));
        settings.found("node-id", node.nodeId());
        follow(settings, slowLog, slow, events);
        ConfigCommands config = new ConfigCommands(
                node.config(),
                settings,
                node::users,
                () -> {
                    stats.reset();
                    slow.traffic().reset();
                    node.resetCounts();
                },
                cluster);
        CommandCommands commands = new CommandCommands(Commands.TABLE.specs());
        this.backend = new AdminBackend(
                List.of(
                        NodeCommands.TABLE,
                        List.of(new AdminRow("command", call -> commands.run(call.args(), call.reply()))),
                        new InfoReport(readings).table(),
                        config.table(),
                        new MemoryCommands(readings).table(),
                        new SlowLogCommands(slowLog, slow.traffic()).table(),
                        new HotKeyCommands(slow.traffic(), node).table(),
                        List.of(new SlotStatsCommand(slow.traffic(), node).row()),
                        new LatencyCommands(stats, events, System::currentTimeMillis).table(),
                        new PersistenceCommands(node, () -> settings.value("save"), health).table(),
                        new ReplicationCommands(node).table(),
                        new DebugCommands(node, expire, stats).table(),
                        balsa.table(),
                        List.of(new HealthCommand(health).row()),
                        historyRecorder.table(),
                        List.of(new AdminRow(InternalCommand.KEYS, new KeysCommand(node)::run)),
                        new BackupCommands(node).table(),
                        more,
                        ClusterRows.of(new ClusterCommands(node))),
                stats);
    }

    private void follow(Settings settings, SlowLog slowLog, SlowRequests slow, LatencyEvents events) {
        settings.followNumber("slowlog-log-slower-than", slowLog::thresholdMicros);
        settings.follow("slowlog-max-len", value -> slowLog.lengthMax(Integer.parseInt(value)));
        slow.traffic().follow(settings);
        settings.followNumber("slow-request-millis", slow::thresholdMillis);
        settings.onChange("metrics-prefixes", _ -> null); // Read at each scrape.
        settings.onChange("info-cluster-enabled", _ -> null); // Read at each INFO.
        OtlpTarget collector =
                OtlpTarget.of(settings.value("trace-endpoint"), settings.value("trace-headers"), System.getenv());
        if (collector != null) {
            slow.spans(new SpanExport(collector, node.nodeId()));
        }
        settings.followNumber("latency-monitor-threshold", events::thresholdMillis);
        settings.follow("latency-tracking", value -> stats.tracking(value.equals("yes")));
        settings.follow(
                "latency-tracking-info-percentiles",
                value -> stats.percentiles(value.isEmpty() ? List.of() : List.of(value.split(" "))));
    }

    /**
     * Called when the node's frontend has been created.
     *
     * @param sampling the thread that samples the metrics
     */
    public void start(ScheduledExecutorService sampling) {
        historyRecorder.start(sampling);
        ExtraWait extraWait = node.frontend().view().extraWait();
        extending = PeriodicTask.start(
                sampling,
                EXTEND_MILLIS,
                "extension of timeouts",
                () -> extraWait.set(node.slowness().extraWaitMillis()));
        node.frontend().clock(stats::ran);
        node.frontend().pause().onChange(expire::paused);
    }

    public AdminBackend backend() {
        return backend;
    }

    /** Returns the source for health probes and Prometheus. */
    public MetricsSource metrics() {
        return metrics;
    }

    @Override
    public void close() {
        historyRecorder.close();
        if (extending != null) {
            extending.close();
        }
    }
}
