package dev.balsa.node.metrics;

import static dev.balsa.proxy.metrics.Metric.counter;
import static dev.balsa.proxy.metrics.Metric.gauge;
import static dev.balsa.proxy.metrics.Metric.gauges;
import static dev.balsa.proxy.metrics.Metric.histogram;
import static dev.balsa.proxy.metrics.Metric.histograms;

import dev.balsa.node.cluster.ClusterIds;
import dev.balsa.node.cluster.ClusterStats;
import dev.balsa.node.replica.GroupStats;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proxy.metrics.InfoName;
import dev.balsa.proxy.metrics.InfoText;
import dev.balsa.proxy.metrics.Jvm;
import dev.balsa.proxy.metrics.Metric;
import dev.balsa.proxy.metrics.MetricsText;
import dev.balsa.proxy.task.BackgroundFailures;
import dev.balsa.raft.GroupStatus;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufAllocatorMetricProvider;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The figures of a node, in the order that Prometheus gets them in; INFO's is in {@link InfoLayout}. Names that begin
 * with redis are those of redis_exporter, so dashboards and alerts for Redis go on. Stateless.
 */
public final class NodeTable {
    private static final String RATIO = "%.2f";
    private static final String SECONDS = "%.6f";
    /** The labels of redis_instance_info, as INFO calls them. */
    private static final List<String> IDENTITY = List.of("role", "redis_version", "redis_build_id", "redis_mode", "os",
            "maxmemory_policy", "tcp_port", "run_id", "process_id", "master_replid");

    private static final List<Metric<NodeSample.Database>> DATABASE = List.of(
            new InfoName<NodeSample.Database>("", "keys").number(NodeSample.Database::keys)
                    .gauge("redis_db_keys", "Keys of a database."),
            new InfoName<NodeSample.Database>("", "expires").number(NodeSample.Database::expiring)
                    .gauge("redis_db_keys_expiring", "Keys of a database that have a deadline."),
            new InfoName<NodeSample.Database>("", "avg_ttl").number(_ -> 0),
            new InfoName<NodeSample.Database>("", "subexpiry").number(NodeSample.Database::fieldsExpiring));

    public static final List<Metric<NodeSample>> ALL = List.of(
            Jvm.UP.from(_ -> Jvm.now()),
            gauges("redis_instance_info", "What runs there.", NodeTable::identity),
            server("redis_version").text(_ -> Versions.REDIS),
            server("redis_build_id").text(_ -> ClusterIds.sha1(Versions.BALSA).substring(0, 16)),
            server("redis_mode").word("cluster", "standalone", now -> now.node().clusterEnabled()),
            server("os").text(_ -> Stream.of("os.name", "os.version", "os.arch").map(System::getProperty)
                    .collect(Collectors.joining(" "))),
            server("multiplexing_api").text(now -> now.node().config().ioTransport().toString()),
            server("run_id").text(now -> ClusterIds.sha1(
                    now.node().nodeId() + now.node().startMillis() + ProcessHandle.current().pid())),
            server("tcp_port").number(NodeTable::tcpPort),
            server("server_time_usec").number(now -> now.millis() * 1000),
            server("uptime_in_seconds").number(NodeSample::uptimeSeconds)
                    .gauge("redis_uptime_in_seconds", "Time since the start."),
            server("uptime_in_days").number(now -> now.uptimeSeconds() / 86_400),
            server("process_id").number(_ -> ProcessHandle.current().pid())
                    .gauge("redis_process_id", "Of the Java process."),
            server("lru_clock").number(now -> now.millis() / 1000 & 0xffffff),
            server("executable").text(_ -> ProcessHandle.current().info().command().orElse("java")),
            server("config_file").text(now -> now.node().config().file() == null ? ""
                    : String.valueOf(now.node().config().file())),
            server("io_threads_active").flag(now -> now.node().config().ioThreads() > 1),
            server("balsa_version").text(_ -> Versions.BALSA),
            server("balsa_node_id").text(now -> now.node().nodeId()),
            server("java_version").text(_ -> Runtime.version().toString()),

            memory("lazyfreed_objects").number(now -> now.sum(GroupStats::freedLater)),
            memory("used_memory").bytes(NodeSample::usedBytes)
                    .gauge("redis_memory_used_bytes", "Keys, values and their tables."),
            memory("used_memory_rss").bytes(NodeSample::residentBytes)
                    .gauge("redis_memory_used_rss_bytes", "Physical memory of the process."),
            memory("used_memory_peak").bytes(NodeSample::peakBytes)
                    .gauge("redis_memory_used_peak_bytes", "The most that keys and values took."),
            memory("used_memory_peak_perc").decimal("%.2f%%", NodeSample::peakPercent),
            memory("used_memory_dataset").number(NodeSample::usedBytes)
                    .gauge("redis_memory_used_dataset_bytes", "Keys, values and their tables."),
            memory("allocator_allocated").number(NodeSample::usedBytes),
            memory("allocator_active").number(NodeSample::usedBytes),
            memory("allocator_resident").number(NodeSample::residentBytes),
            memory("used_memory_scripts").bytes(now -> now.sum(group -> group.scripts().bytes()))
                    .gauge("redis_memory_used_scripts_bytes", "Scripts and functions."),
            memory("maxmemory").bytes(NodeSample::maxMemoryBytes)
                    .gauge("redis_memory_max_bytes", "maxmemory, 0 = no limit."),
            gauge("redis_config_maxmemory", "maxmemory, by its other name.", NodeSample::maxMemoryBytes),
            memory("maxmemory_policy").text(now -> now.setting("maxmemory-policy")),
            memory("total_system_memory").bytes(now -> now.process().machineBytes())
                    .gauge("redis_total_system_memory_bytes", "Of the machine or container."),
            memory("mem_fragmentation_ratio").decimal(RATIO, now ->
                    now.usedBytes() == 0 ? 1 : (double) now.residentBytes() / now.usedBytes())
                    .gauge("redis_mem_fragmentation_ratio", "Physical memory by that of keys and values."),
            memory("mem_fragmentation_bytes").number(now -> now.residentBytes() - now.usedBytes()),
            memory("number_of_cached_scripts").number(now -> now.most(GroupStats.Scripts::cached))
                    .gauge("redis_number_of_cached_scripts", "Scripts that EVALSHA finds."),
            memory("number_of_functions").number(now -> now.most(GroupStats.Scripts::functions))
                    .gauge("redis_number_of_functions", "Functions for FCALL."),
            memory("number_of_libraries").number(now -> now.most(GroupStats.Scripts::libraries))
                    .gauge("redis_number_of_libraries", "Libraries of functions."),
            Jvm.HEAP_USED.from(_ -> Jvm.now()),

            persistence("loading").number(_ -> 0)
                    .gauge("redis_loading_dump_file", "Always 0: who loads serves nobody yet."),
            persistence("rdb_changes_since_last_save").number(now -> now.node().changesSinceDump())
                    .gauge("redis_rdb_changes_since_last_save", "Writes since the last dump."),
            persistence("rdb_bgsave_in_progress").flag(now -> now.dump().running())
                    .gauge("redis_rdb_bgsave_in_progress", "Whether a dump is being written."),
            persistence("rdb_last_save_time").number(now -> now.node().dump().lastMillis() / 1000)
                    .gauge("redis_rdb_last_save_timestamp_seconds", "When the last dump was written."),
            persistence("rdb_last_bgsave_status").word("ok", "err", now -> now.dump().allOk())
                    .gauge("redis_rdb_last_bgsave_status", "Whether the last dump succeeded."),
            persistence("rdb_last_bgsave_time_sec").number(now -> now.dump().tookSeconds())
                    .gauge("redis_rdb_last_bgsave_duration_sec", "How long it took, -1 = there is none."),
            persistence("rdb_current_bgsave_time_sec").number(now -> now.dump().runningSeconds())
                    .gauge("redis_rdb_current_bgsave_duration_sec", "How long one has been written."),
            persistence("rdb_saves").number(now -> now.node().dump().count()),
            persistence("aof_enabled").number(_ -> 1)
                    .gauge("redis_aof_enabled", "Always 1: the log is always written."),
            persistence("aof_rewrite_in_progress").flag(now -> now.snapshots().running())
                    .gauge("redis_aof_rewrite_in_progress", "Whether a snapshot is being written."),
            persistence("aof_last_rewrite_time_sec").number(now -> now.snapshots().tookSeconds())
                    .gauge("redis_aof_last_rewrite_duration_sec", "How long the last snapshot took."),
            persistence("aof_current_rewrite_time_sec").number(now -> now.snapshots().runningSeconds()),
            persistence("aof_last_bgrewrite_status").word("ok", "err", now -> now.snapshots().allOk())
                    .gauge("redis_aof_last_bgrewrite_status", "Whether the last snapshot succeeded."),
            persistence("aof_last_write_status").word("ok", "err", now ->
                    now.groups().stream().allMatch(GroupState::isWell))
                    .gauge("redis_aof_last_write_status", "Whether the log takes writes."),
            persistence("aof_current_size").number(now ->
                    now.groups().stream().mapToLong(group -> group.raft().logBytes()).sum())
                    .gauge("redis_aof_current_size_bytes", "The log on disk."),

            stats("instantaneous_ops_per_sec").number(now -> now.sampler().commandsPerSecond()),
            stats("instantaneous_input_kbps").decimal(RATIO, now -> now.sampler().inputBytesPerSecond() / 1024.0),
            stats("instantaneous_output_kbps").decimal(RATIO, now -> now.sampler().outputBytesPerSecond() / 1024.0),
            stats("expired_keys").number(now -> now.sum(GroupStats::expiredKeys))
                    .counter("redis_expired_keys_total", "Keys that died of their deadline."),
            stats("evicted_keys").number(now -> now.sum(GroupStats::evictedKeys))
                    .counter("redis_evicted_keys_total", "Keys removed because memory was full."),
            stats("keyspace_hits").number(now -> now.sum(GroupStats::hits))
                    .counter("redis_keyspace_hits_total", "Reads that found their key."),
            stats("keyspace_misses").number(now -> now.sum(GroupStats::misses))
                    .counter("redis_keyspace_misses_total", "Reads that did not."),
            stats("total_error_replies").number(now ->
                    now.frontend().stats().errorStats().values().stream().mapToLong(Long::longValue).sum())
                    .counter("redis_total_error_replies", "Error replies."),
            stats("unexpected_error_replies").number(now -> now.sum(GroupStats::failures))
                    .counter("redis_unexpected_error_replies", "Commands that failed for a fault in Balsa."),
            stats("balsa_commands_executed_here").number(now -> now.stats().total()),
            new InfoName<NodeSample>("Latencystats", "latency_percentiles_usec_").written(NodeSample::stats,
                    NodeTable::percentiles),

            replication("role").word("master", "slave", now -> now.replication().master()),
            replication("master_host").text(replica(of -> of.leader() == null ? "?" : of.leader().host())),
            replication("master_port").number(replica(of ->
                    of.leader() == null ? 0 : ReplicationStats.shownPort(of.leader()))),
            replication("connected_slaves").number(now -> now.replication().live().size())
                    .gauge("redis_connected_slaves", "Other members that follow this node and answer."),
            replication("master_link_status").word("up", "down", replica(of -> of.leader() != null))
                    .gauge("redis_master_link_up", "Whether a leader is known, on nodes that lead nothing."),
            replication("master_last_io_seconds_ago").number(replica(of -> of.leader() == null ? -1 : 0)),
            replication("master_sync_in_progress").number(replica(_ -> 0)),
            replication("slave_read_repl_offset").number(replica(ReplicationStats::offset)),
            replication("slave_repl_offset").number(replica(ReplicationStats::offset)),
            replication("slave_priority").number(replica(_ -> 100)),
            replication("slave_read_only").number(replica(_ -> 1)),
            replication("replica_announced").number(replica(_ -> 1)),
            replication("slave").written(now -> now.replication().live(), NodeTable::replicas),
            replication("master_replid").text(now -> ClusterIds.replicationId(now.node().map())),
            replication("master_repl_offset").number(now -> now.replication().offset())
                    .gauge("redis_master_repl_offset", "Entries of the groups led here."),
            replication("repl_backlog_size").number(now -> now.node().config().logMemoryMaxBytes()),
            replication("redis_followers").number(now -> now.node().followers().size()),
            replication("redis_follower").written(now -> now.node().followers(), (all, text) -> {
                for (int i = 0; i < all.size(); i++) {
                    text.field("redis_follower" + i, all.get(i));
                }
            }),

            new InfoName<NodeSample>("CPU", "used_cpu_sys").decimal(SECONDS, now -> now.process().systemSeconds())
                    .counter("redis_cpu_sys_seconds_total", "Processor time in the kernel."),
            new InfoName<NodeSample>("CPU", "used_cpu_user").decimal(SECONDS, now -> now.process().userSeconds())
                    .counter("redis_cpu_user_seconds_total", "Processor time in the program."),

            new InfoName<NodeSample>("Cluster", "cluster_enabled").flag(now -> now.node().clusterEnabled())
                    .gauge("redis_cluster_enabled", "Whether there is a port for cluster-aware clients."),
            gauge("redis_cluster_state", "Whether every slot is served.",
                    cluster(of -> of.slots() == of.servedSlots())),
            gauge("redis_cluster_slots_assigned", "Slots that belong to a group.", cluster(ClusterStats::slots)),
            gauge("redis_cluster_slots_ok", "Slots whose group has a leader.", cluster(ClusterStats::servedSlots)),
            gauge("redis_cluster_slots_pfail", "Always 0: a group has a leader or none.", cluster(_ -> 0)),
            gauge("redis_cluster_slots_fail", "Slots whose group has no leader.",
                    cluster(of -> of.slots() - of.servedSlots())),
            gauge("redis_cluster_known_nodes", "Members of the cluster.", cluster(ClusterStats::nodes)),
            gauge("redis_cluster_size", "Nodes that lead a group.", cluster(ClusterStats::leaders)),

            new InfoName<NodeSample>("Keyspace", "")
                    .each(NodeSample::databases, "db", NodeSample.Database::name, DATABASE),
            gauge("redis_slowlog_length", "Commands in SLOWLOG.", now -> now.slowLog().length()),
            gauges("balsa_info", "What runs there.", (now, text) -> text.sample(1, "version", Versions.BALSA,
                    "node", now.node().nodeId(), "java", Runtime.version().toString())),
            new InfoName<NodeSample>("Balsa_groups", "group").each(NodeSample::groups, "group", GroupState::name,
                    GroupTable.ALL, InfoLayout.group(GroupTable.ALL)),
            gauges("balsa_follower_lag_entries", "Entries that a member lacks, at the leader.",
                    (now, text) -> followers(now, text, GroupStatus.Follower::lag)),
            gauges("balsa_follower_alive", "Whether a member answers, at the leader.",
                    (now, text) -> followers(now, text, follower -> follower.alive() ? 1 : 0)),
            new InfoName<NodeSample>("", "").each(NodeSample::groups, "group", GroupState::name, GroupTable.TIMES),

            histograms("balsa_command_seconds", "How long commands run once their turn has come.", (now, text) ->
                    now.stats().cells().forEach((name, cell) -> text.histogram(cell.latencies, "cmd", name))),
            histogram("balsa_gc_pause_seconds", "Pauses of the Java garbage collector.",
                    now -> now.events().gcPauses()),
            gauges("balsa_memory_bytes", "Memory by what it is for; resident is all of the process.",
                    NodeTable::memoryByKind),
            Jvm.HEAP_MAX.from(_ -> Jvm.now()),
            gauge("balsa_disk_free_bytes", "Room on the disk of the node's directory.", NodeTable::diskFreeBytes),
            gauge("balsa_backup_last_timestamp_seconds", "Moment of the newest backup, on the node that keeps them.",
                    now -> now.node().backups().newestMillis() / 1000),
            gauge("balsa_backup_log_timestamp_seconds", "Up to when each change is kept, on that node.",
                    now -> now.node().backups().logMillis() / 1000),
            gauge("balsa_backup_failing", "Whether it could write nothing when it tried last.",
                    now -> now.node().backups().trouble().isEmpty() ? 0 : 1),
            gauge("balsa_backup_configured", "Whether backup-to is set on this node.",
                    now -> now.setting("backup-to").isEmpty() ? 0 : 1),
            counter("balsa_background_failures_total", "Exceptions that ended a thread or a run of a periodic task.",
                    _ -> BackgroundFailures.count()),
            gauge("balsa_disk_reserve_bytes", "Writes are refused with less room than this.",
                    now -> now.node().config().diskReserveBytes()),
            gauges("balsa_prefix_bytes", "Memory of keys by how their names begin, where they are led.",
                    (now, text) -> now.prefixes().forEach(row -> text.sample(row.bytes(), "prefix", row.name()))),
            gauges("balsa_prefix_keys", "How many they are.",
                    (now, text) -> now.prefixes().forEach(row -> text.sample(row.keys(), "prefix", row.name()))));

    private NodeTable() {}

    private static InfoName<NodeSample> server(String field) {
        return new InfoName<>("Server", field);
    }

    private static InfoName<NodeSample> memory(String field) {
        return new InfoName<>("Memory", field);
    }

    private static InfoName<NodeSample> persistence(String field) {
        return new InfoName<>("Persistence", field);
    }

    private static InfoName<NodeSample> stats(String field) {
        return new InfoName<>("Stats", field);
    }

    private static InfoName<NodeSample> replication(String field) {
        return new InfoName<>("Replication", field);
    }

    /** Only on nodes that lead nothing. */
    private static <V> Function<NodeSample, @Nullable V> replica(Function<ReplicationStats, V> value) {
        return now -> now.replication().master() ? null : value.apply(now.replication());
    }

    /** Only where CLUSTER is served. */
    private static <V> Function<NodeSample, @Nullable V> cluster(Function<ClusterStats, V> value) {
        return now -> now.node().clusterEnabled() ? value.apply(now.cluster()) : null;
    }

    private static void identity(NodeSample now, MetricsText text) {
        Map<String, String> values = ALL.stream()
                .filter(figure -> IDENTITY.contains(figure.name().field()))
                .collect(Collectors.toMap(figure -> figure.name().field(), figure -> figure.text(now)));
        text.sample(1, IDENTITY.stream().flatMap(name -> Stream.of(name, values.get(name))).toArray(String[]::new));
    }

    private static long tcpPort(NodeSample now) {
        int port = Integer.parseInt(now.setting("port"));
        int tls = Integer.parseInt(now.setting("tls-port"));
        return port != 0 ? port : tls != 0 ? tls : now.node().config().clusterPort();
    }

    private static void percentiles(CommandStats stats, InfoText text) {
        if (!stats.isTracking()) {
            return;
        }
        stats.cells().forEach((name, cell) -> {
            Stream<String> shown = stats.percentiles().stream().map(percent -> String.format(Locale.ROOT, "p%s=%.3f",
                    percent, cell.latencies.percentile(Double.parseDouble(percent) / 100) / 1e3));
            text.field("latency_percentiles_usec_" + name, shown.collect(Collectors.joining(",")));
        });
    }

    private static void replicas(List<ReplicationStats.Replica> live, InfoText text) {
        int i = 0;
        for (ReplicationStats.Replica replica : live) {
            text.field("slave" + i++, "ip=" + replica.node().host() + ",port="
                    + ReplicationStats.shownPort(replica.node())
                    + ",state=online,offset=" + replica.offset() + ",lag=" + replica.lag());
        }
    }

    private static void followers(NodeSample now, MetricsText text, ToLongFunction<GroupStatus.Follower> value) {
        for (GroupState group : now.groups()) {
            for (GroupStatus.Follower follower : group.raft().followers()) {
                ClusterMap.Node member = now.node().leaders().nodeAt(follower.peer());
                if (member != null) {
                    text.sample(value.applyAsLong(follower), "group", group.name(), "member", member.id());
                }
            }
        }
    }

    private static void memoryByKind(NodeSample now, MetricsText text) {
        text.sample(now.usedBytes(), "kind", "keys")
                .sample(Jvm.now().heapUsedBytes(), "kind", "heap")
                .sample(now.process().residentBytes(), "kind", "resident");
        if (ByteBufAllocator.DEFAULT instanceof ByteBufAllocatorMetricProvider buffers) {
            text.sample(buffers.metric().usedDirectMemory(), "kind", "direct");
        }
    }

    /** Null when the disk does not say, which is what an alert can see. */
    private static @Nullable Long diskFreeBytes(NodeSample now) {
        try {
            return Files.getFileStore(now.node().config().dir()).getUsableSpace();
        } catch (IOException _) {
            return null;
        }
    }
}
