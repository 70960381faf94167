package dev.balsa.node.metrics;

import static dev.balsa.proxy.metrics.Metric.counter;
import static dev.balsa.proxy.metrics.Metric.gauge;
import static dev.balsa.proxy.metrics.Metric.gauges;
import static dev.balsa.proxy.metrics.Metric.histogram;
import static dev.balsa.proxy.metrics.Metric.histograms;

import dev.balsa.node.cluster.ClusterIds;
import dev.balsa.node.cluster.ClusterStats;
import dev.balsa.node.health.Check.Severity;
import dev.balsa.node.health.Verdict;
import dev.balsa.node.replica.GroupStats;
import dev.balsa.node.replica.keystats.KeyCounts;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.log.ClusterVersion;
import dev.balsa.proxy.metrics.InfoName;
import dev.balsa.proxy.metrics.InfoText;
import dev.balsa.proxy.metrics.Jvm;
import dev.balsa.proxy.metrics.Metric;
import dev.balsa.proxy.metrics.MetricsText;
import dev.balsa.proxy.server.OneServer;
import dev.balsa.proxy.task.BackgroundFailures;
import dev.balsa.raft.GroupStatus;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufAllocatorMetricProvider;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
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
 * The metrics of a node, in Prometheus order; {@link InfoLayout} defines the order in INFO. Names that begin with redis
 * are those of redis_exporter, so existing Redis dashboards and alerts keep working. Stateless.
 */
public final class NodeTable {
    private static final String RATIO = "%.2f";
    private static final String SECONDS = "%.6f";
    /** The INFO fields that are the labels of redis_instance_info. */
    private static final List<String> IDENTITY = List.of(
            "role",
            "redis_version",
            "redis_build_id",
            "redis_mode",
            "os",
            "maxmemory_policy",
            "tcp_port",
            "run_id",
            "process_id",
            "master_replid");

    private static final List<Metric<DatabaseStats>> DATABASE = List.of(
            new InfoName<DatabaseStats>("", "keys")
                    .number(of -> of.keys().count())
                    .gauge("redis_db_keys", "Number of keys, by database."),
            new InfoName<DatabaseStats>("", "expires")
                    .number(of -> of.keys().withExpiry())
                    .gauge("redis_db_keys_expiring", "Number of keys with a TTL, by database."),
            new InfoName<DatabaseStats>("", "avg_ttl").number(DatabaseStats::meanTtlMillis),
            new InfoName<DatabaseStats>("", "subexpiry").number(of -> of.keys().withFieldExpiry()));

    private static final List<Metric<DatabaseMemory>> DATABASE_MEMORY = List.of(
            new InfoName<DatabaseMemory>("", "keys").number(of -> of.keys().count()),
            new InfoName<DatabaseMemory>("", "bytes")
                    .number(of -> of.keys().bytes())
                    .gauge("balsa_database_bytes", "Memory used by the keys and values of a database, in bytes."),
            new InfoName<DatabaseMemory>("", "limit")
                    .number(DatabaseMemory::limitBytes)
                    .gauge(
                            "balsa_database_limit_bytes",
                            "Memory limit of a database (database-memory) in bytes; 0 means no limit."),
            new InfoName<DatabaseMemory>("", "policy").text(of -> of.policy().text()),
            new InfoName<DatabaseMemory>("", "evicted_keys")
                    .number(of -> of.keys().evicted())
                    .counter("balsa_database_evicted_keys_total", "Number of keys evicted from a database."),
            new InfoName<DatabaseMemory>("", "refused_writes")
                    .number(of -> of.keys().refusedWrites())
                    .counter(
                            "balsa_database_refused_writes_total",
                            "Number of writes to a database that this node has refused for lack of memory, without"
                                    + " those of scripts."));

    private static final List<Metric<NodeSample>> OWN = List.of(
            Jvm.UP.from(_ -> Jvm.now()),
            gauges(
                    "redis_instance_info",
                    "Always 1; the labels give the server's version, role and mode.",
                    NodeTable::identity),
            server("redis_version").text(_ -> Versions.REDIS),
            server("redis_build_id").text(_ -> ClusterIds.sha1(Versions.BALSA).substring(0, 16)),
            server("redis_mode").word("cluster", "standalone", now -> now.node().clusterEnabled()),
            server("os")
                    .text(_ -> Stream.of("os.name", "os.version", "os.arch")
                            .map(System::getProperty)
                            .collect(Collectors.joining(" "))),
            server("multiplexing_api")
                    .text(now -> now.node().config().ioTransport().toString()),
            server("run_id")
                    .text(now -> ClusterIds.sha1(now.node().nodeId()
                            + now.node().startMillis()
                            + ProcessHandle.current().pid())),
            server("tcp_port").number(NodeTable::tcpPort),
            server("server_time_usec").number(now -> now.millis() * 1000),
            server("uptime_in_seconds")
                    .number(NodeSample::uptimeSeconds)
                    .gauge("redis_uptime_in_seconds", "Time since the process started, in seconds."),
            server("uptime_in_days").number(now -> now.uptimeSeconds() / 86_400),
            server("process_id")
                    .number(_ -> ProcessHandle.current().pid())
                    .gauge("redis_process_id", "Process id of the server."),
            server("lru_clock").number(now -> now.millis() / 1000 & 0xffffff),
            server("executable")
                    .text(_ -> ProcessHandle.current().info().command().orElse("java")),
            server("config_file")
                    .text(now -> now.node().config().file() == null
                            ? ""
                            : String.valueOf(now.node().config().file())),
            server("io_threads_active").flag(now -> !now.setting("io-threads").equals("1")),
            server("balsa_version").text(_ -> Versions.BALSA),
            server("balsa_node_id").text(now -> now.node().nodeId()),
            server("java_version").text(_ -> Runtime.version().toString()),
            new InfoName<NodeSample>("Clients", "total_watched_keys").number(now -> now.sum(GroupStats::watchedKeys)),
            memory("lazyfreed_objects").number(now -> now.sum(GroupStats::freedLater)),
            memory("used_memory")
                    .bytes(NodeSample::usedBytes)
                    .gauge("redis_memory_used_bytes", "Memory used by keys, values and their tables, in bytes."),
            memory("used_memory_rss")
                    .bytes(NodeSample::residentBytes)
                    .gauge("redis_memory_used_rss_bytes", "Resident set size of the process, in bytes."),
            memory("used_memory_peak")
                    .bytes(NodeSample::peakBytes)
                    .gauge(
                            "redis_memory_used_peak_bytes",
                            "Peak memory used by keys, values and their tables, in bytes."),
            memory("used_memory_peak_perc").decimal("%.2f%%", NodeSample::peakPercent),
            memory("used_memory_dataset")
                    .number(NodeSample::usedBytes)
                    .gauge(
                            "redis_memory_used_dataset_bytes",
                            "Size of the data set in bytes; same as redis_memory_used_bytes."),
            memory("allocator_allocated").number(NodeSample::usedBytes),
            memory("allocator_active").number(NodeSample::activeBytes),
            memory("allocator_resident").number(NodeSample::residentBytes),
            memory("allocator_frag_ratio")
                    .decimal(RATIO, now -> ratio(now.activeBytes(), now.usedBytes()))
                    .gauge(
                            "redis_allocator_frag_ratio",
                            "Ratio of the memory in the pages that hold data to the memory used by data."),
            memory("allocator_frag_bytes").number(now -> now.sum(GroupStats::fragmentationBytes)),
            memory("active_defrag_running").number(NodeTable::compactingGroups),
            memory("allocator_rss_ratio").decimal(RATIO, now -> ratio(now.residentBytes(), now.activeBytes())),
            memory("allocator_rss_bytes").number(now -> now.residentBytes() - now.activeBytes()),
            memory("used_memory_scripts")
                    .bytes(now -> now.sum(group -> group.scripts().bytes()))
                    .gauge("redis_memory_used_scripts_bytes", "Memory used by scripts and functions, in bytes."),
            memory("maxmemory")
                    .bytes(NodeSample::maxMemoryBytes)
                    .gauge("redis_memory_max_bytes", "Memory limit (maxmemory) in bytes; 0 means no limit."),
            gauge(
                    "redis_config_maxmemory",
                    "Memory limit in bytes; same as redis_memory_max_bytes.",
                    NodeSample::maxMemoryBytes),
            memory("maxmemory_policy").text(now -> now.policy().text()),
            memory("total_system_memory")
                    .bytes(now -> now.process().machineBytes())
                    .gauge("redis_total_system_memory_bytes", "Total memory of the machine or container, in bytes."),
            memory("mem_fragmentation_ratio")
                    .decimal(RATIO, now -> ratio(now.residentBytes(), now.usedBytes()))
                    .gauge(
                            "redis_mem_fragmentation_ratio",
                            "Ratio of the resident set size to the memory used by data."),
            memory("mem_not_counted_for_evict")
                    .number(now -> now.sum(group -> group.leavingBytes() + group.snapshotListBytes())),
            memory("mem_fragmentation_bytes").number(now -> now.residentBytes() - now.usedBytes()),
            memory("number_of_cached_scripts")
                    .number(now -> now.most(GroupStats.Scripts::cached))
                    .gauge("redis_number_of_cached_scripts", "Number of scripts in the script cache."),
            memory("number_of_functions")
                    .number(now -> now.most(GroupStats.Scripts::functions))
                    .gauge("redis_number_of_functions", "Number of loaded functions."),
            memory("number_of_libraries")
                    .number(now -> now.most(GroupStats.Scripts::libraries))
                    .gauge("redis_number_of_libraries", "Number of loaded function libraries."),
            Jvm.HEAP_USED.from(_ -> Jvm.now()),
            persistence("loading")
                    .number(_ -> 0)
                    .gauge("redis_loading_dump_file", "Always 0: a node serves no requests while it loads a dump."),
            persistence("rdb_changes_since_last_save")
                    .number(now -> now.node().changesSinceDump())
                    .gauge("redis_rdb_changes_since_last_save", "Number of writes since the last RDB dump."),
            persistence("rdb_bgsave_in_progress")
                    .flag(now -> now.dump().running())
                    .gauge("redis_rdb_bgsave_in_progress", "1 if an RDB dump is being written."),
            persistence("rdb_last_save_time")
                    .number(now -> now.node().dump().lastMillis() / 1000)
                    .gauge("redis_rdb_last_save_timestamp_seconds", "Unix time of the last RDB dump, in seconds."),
            persistence("rdb_last_bgsave_status")
                    .word("ok", "err", now -> now.dump().allOk())
                    .gauge("redis_rdb_last_bgsave_status", "1 if the last RDB dump succeeded."),
            persistence("rdb_last_bgsave_time_sec")
                    .number(now -> now.dump().tookSeconds())
                    .gauge(
                            "redis_rdb_last_bgsave_duration_sec",
                            "Duration of the last RDB dump in seconds; -1 if there was none."),
            persistence("rdb_current_bgsave_time_sec")
                    .number(now -> now.dump().runningSeconds())
                    .gauge(
                            "redis_rdb_current_bgsave_duration_sec",
                            "Elapsed time of the running RDB dump in seconds; -1 if none is running."),
            persistence("rdb_saves").number(now -> now.node().dump().count()),
            persistence("aof_enabled")
                    .number(_ -> 1)
                    .gauge("redis_aof_enabled", "Always 1: the Raft log replaces the AOF and is always enabled."),
            persistence("aof_rewrite_in_progress")
                    .flag(now -> now.snapshots().running())
                    .gauge("redis_aof_rewrite_in_progress", "1 if a Raft snapshot is being written."),
            persistence("aof_last_rewrite_time_sec")
                    .number(now -> now.snapshots().tookSeconds())
                    .gauge(
                            "redis_aof_last_rewrite_duration_sec",
                            "Duration of the last Raft snapshot in seconds,"
                                    + " maximum over all groups; -1 if there was none."),
            persistence("aof_current_rewrite_time_sec")
                    .number(now -> now.snapshots().runningSeconds()),
            persistence("aof_last_bgrewrite_status")
                    .word("ok", "err", now -> now.snapshots().allOk())
                    .gauge("redis_aof_last_bgrewrite_status", "1 if the last Raft snapshot of every group succeeded."),
            persistence("aof_last_write_status")
                    .word("ok", "err", now -> now.groups().stream().allMatch(GroupState::isHealthy))
                    .gauge("redis_aof_last_write_status", "1 if the Raft logs of all local replicas are writable."),
            persistence("aof_current_size")
                    .number(now -> now.groups().stream()
                            .mapToLong(group -> group.raft().logBytes())
                            .sum())
                    .gauge("redis_aof_current_size_bytes", "Total size of this node's Raft logs on disk, in bytes."),
            stats("instantaneous_ops_per_sec").number(now -> now.sampler().commandsPerSecond()),
            stats("instantaneous_input_kbps")
                    .decimal(RATIO, now -> now.sampler().inputBytesPerSecond() / 1024.0),
            stats("instantaneous_output_kbps")
                    .decimal(RATIO, now -> now.sampler().outputBytesPerSecond() / 1024.0),
            stats("expired_subkeys")
                    .number(now -> now.sum(GroupStats::expiredFields))
                    .counter("redis_expired_subkeys_total", "Number of hash fields removed because their TTL expired."),
            stats("expired_keys")
                    .number(now -> now.sum(GroupStats::expiredKeys))
                    .counter("redis_expired_keys_total", "Number of keys removed because their TTL expired."),
            stats("active_defrag_running").number(NodeTable::compactingGroups),
            stats("active_defrag_hits").number(now -> now.sum(GroupStats::movedBlobs)),
            stats("evicted_keys")
                    .number(now -> now.sum(GroupStats::evictedKeys))
                    .counter("redis_evicted_keys_total", "Number of keys evicted because memory was full."),
            stats("evicted_scripts").number(now -> now.most(GroupStats.Scripts::evicted)),
            stats("keyspace_hits")
                    .number(now -> now.sum(GroupStats::hits))
                    .counter("redis_keyspace_hits_total", "Number of key lookups that found the key."),
            stats("keyspace_misses")
                    .number(now -> now.sum(GroupStats::misses))
                    .counter("redis_keyspace_misses_total", "Number of key lookups that did not find the key."),
            stats("total_error_replies")
                    .number(now -> now.frontend().stats().errorStats().values().stream()
                            .mapToLong(Long::longValue)
                            .sum())
                    .counter("redis_total_error_replies", "Number of error replies sent."),
            stats("unexpected_error_replies")
                    .number(now -> now.sum(GroupStats::failures))
                    .counter(
                            "redis_unexpected_error_replies",
                            "Number of commands that failed because of a bug in Balsa."),
            stats("balsa_commands_executed_here").number(now -> now.stats().total()),
            new InfoName<NodeSample>("Latencystats", "latency_percentiles_usec_")
                    .written(NodeSample::stats, NodeTable::percentiles),
            replication("role").word("master", "slave", now -> now.replication().master()),
            replication("master_host")
                    .text(replica(of -> of.leader() == null ? "?" : of.leader().host())),
            replication("master_port")
                    .number(replica(of -> of.leader() == null ? 0 : ReplicationStats.shownPort(of.leader()))),
            replication("connected_slaves")
                    .number(now -> now.replication().live().size())
                    .gauge(
                            "redis_connected_slaves",
                            "Number of reachable members that follow a group led by this node."),
            replication("master_link_status")
                    .word("up", "down", replica(of -> of.leader() != null))
                    .gauge(
                            "redis_master_link_up",
                            "1 if a leader of the metadata group is known. Reported only by nodes that lead no group."),
            replication("master_last_io_seconds_ago").number(replica(of -> of.leader() == null ? -1 : 0)),
            replication("master_sync_in_progress").number(replica(_ -> 0)),
            replication("slave_read_repl_offset").number(replica(ReplicationStats::offset)),
            replication("slave_repl_offset").number(replica(ReplicationStats::offset)),
            replication("slave_priority").number(replica(_ -> 100)),
            replication("slave_read_only").number(replica(_ -> 1)),
            replication("replica_announced").number(replica(_ -> 1)),
            replication("slave").written(now -> now.replication().live(), NodeTable::replicas),
            replication("master_replid")
                    .text(now -> ClusterIds.replicationId(now.node().map())),
            replication("master_repl_offset")
                    .number(now -> now.replication().offset())
                    .gauge(
                            "redis_master_repl_offset",
                            "Sum of the Raft log indexes of the groups that this node"
                                    + " leads, or of all its replicas if it leads none."),
            replication("repl_backlog_size").number(now -> now.node().config().logMemoryMaxBytes()),
            replication("redis_followers").number(now -> now.node().followers().size()),
            replication("redis_follower").written(now -> now.node().followers(), (all, text) -> {
                for (int i = 0; i < all.size(); i++) {
                    text.field("redis_follower" + i, all.get(i));
                }
            }),
            replication("redis_followers_refused")
                    .number(now -> now.node().refusedFollowers())
                    .gauge(
                            "balsa_redis_replicas_refused",
                            "Number of Redis replicas that are refused because they cannot hold all data."),
            new InfoName<NodeSample>("CPU", "used_cpu_sys")
                    .decimal(SECONDS, now -> now.process().systemSeconds())
                    .counter("redis_cpu_sys_seconds_total", "CPU time of the process in kernel mode, in seconds."),
            new InfoName<NodeSample>("CPU", "used_cpu_user")
                    .decimal(SECONDS, now -> now.process().userSeconds())
                    .counter("redis_cpu_user_seconds_total", "CPU time of the process in user mode, in seconds."),
            new InfoName<NodeSample>("Search", "search_number_of_indexes")
                    .number(now -> now.groups().stream()
                            .mapToInt(group -> group.data().indexes())
                            .max()
                            .orElse(0))
                    .gauge("redis_search_number_of_indexes", "Number of search indexes."),
            new InfoName<NodeSample>("Cluster", "cluster_enabled")
                    .flag(now -> now.node().clusterEnabled())
                    .gauge("redis_cluster_enabled", "1 if cluster-port is open for cluster-aware clients."),
            new InfoName<NodeSample>("Cluster", OneServer.PORT_CLUSTER_ENABLED).flag(NodeTable::isClusterOnPort),
            gauge(
                    "redis_cluster_state",
                    "1 if every assigned slot belongs to a group that has a leader.",
                    cluster(of -> of.slots() == of.servedSlots())),
            gauge("redis_cluster_slots_assigned", "Number of slots assigned to a group.", cluster(ClusterStats::slots)),
            gauge(
                    "redis_cluster_slots_ok",
                    "Number of slots whose group has a leader.",
                    cluster(ClusterStats::servedSlots)),
            gauge(
                    "redis_cluster_slots_pfail",
                    "Always 0: Balsa has no suspected-failure state for slots.",
                    cluster(_ -> 0)),
            gauge(
                    "redis_cluster_slots_fail",
                    "Number of slots whose group has no leader.",
                    cluster(of -> of.slots() - of.servedSlots())),
            gauge("redis_cluster_known_nodes", "Number of nodes in the cluster.", cluster(ClusterStats::nodes)),
            gauge(
                    "redis_cluster_size",
                    "Number of nodes that lead at least one group.",
                    cluster(ClusterStats::leaders)),
            new InfoName<NodeSample>("Keyspace", "").each(NodeSample::databases, "db", DatabaseStats::name, DATABASE),
            gauge(
                    "redis_slowlog_length",
                    "Number of entries in SLOWLOG.",
                    now -> now.slowLog().length()),
            gauges(
                    "balsa_info",
                    "Always 1; the labels give the Balsa version, node id and Java version.",
                    (now, text) -> text.sample(
                            1,
                            "version",
                            Versions.BALSA,
                            "node",
                            now.node().nodeId(),
                            "java",
                            Runtime.version().toString())),
            new InfoName<NodeSample>("Balsa_databases", "memory_")
                    .each(NodeSample::databaseMemory, "db", DatabaseMemory::name, DATABASE_MEMORY),
            new InfoName<NodeSample>("Balsa_groups", "group")
                    .each(
                            NodeSample::groups,
                            "group",
                            GroupState::name,
                            GroupTable.ALL,
                            InfoLayout.group(GroupTable.ALL)),
            gauges(
                    "balsa_follower_lag_entries",
                    "Replication lag of a follower in log entries, as reported by the leader.",
                    (now, text) -> followers(now, text, GroupStatus.Follower::lag)),
            gauges(
                    "balsa_follower_alive",
                    "1 if a follower responds, as reported by the leader.",
                    (now, text) -> followers(now, text, follower -> follower.alive() ? 1 : 0)),
            new InfoName<NodeSample>("", "").each(NodeSample::groups, "group", GroupState::name, GroupTable.TIMES),
            histograms(
                    "balsa_command_seconds",
                    "Execution time by command, excluding queuing and replication, in seconds.",
                    (now, text) ->
                            now.stats().cells().forEach((name, cell) -> text.histogram(cell.latencies, "cmd", name))),
            histogram(
                    "balsa_gc_pause_seconds",
                    "Duration of Java garbage collection pauses, in seconds.",
                    now -> now.events().gcPauses()),
            gauges(
                    "balsa_memory_bytes",
                    "Memory usage in bytes, by kind: keys, heap, direct (network buffers) or"
                            + " resident (the whole process).",
                    NodeTable::memoryByKind),
            Jvm.HEAP_MAX.from(_ -> Jvm.now()),
            gauge(
                    "balsa_disk_free_bytes",
                    "Free space on the file system of the data directory, in bytes.",
                    NodeTable::diskFreeBytes),
            gauge(
                    "balsa_backup_last_timestamp_seconds",
                    "Unix time of the newest full backup in seconds, on the node that takes the backups.",
                    now -> now.node().backups().newestMillis() / 1000),
            gauge(
                    "balsa_backup_log_timestamp_seconds",
                    "Unix time in seconds up to which changes are archived, on the node that takes the backups.",
                    now -> now.node().backups().logMillis() / 1000),
            gauge(
                    "balsa_backup_failing",
                    "1 if the last attempt to write a backup, archive changes or delete old backups failed.",
                    now -> now.node().backups().error().isEmpty() ? 0 : 1),
            gauge(
                    "balsa_backup_buffer_bytes",
                    "Bytes of changes that this node keeps in memory and in files until they are archived.",
                    now -> now.node().backupBufferBytes()),
            gauge(
                    "balsa_backup_configured",
                    "1 if backup-to is set on this node.",
                    now -> now.setting("backup-to").isEmpty() ? 0 : 1),
            gauge(
                    "balsa_clock_error_seconds",
                    "Seconds by which the wall clock is ahead of the time of the cluster; 0 within a second.",
                    now -> now.node().facts().clockErrorMillis() / 1000),
            counter(
                    "balsa_background_failures_total",
                    "Number of exceptions that terminated a thread or a run of a periodic task.",
                    _ -> BackgroundFailures.count()),
            gauge(
                    "balsa_health_status",
                    "Verdict of 'balsa status': 0 ok, 1 warning, 2 critical. Reported only by the"
                            + " leader of the metadata group.",
                    health(verdict -> verdict.severity().compareTo(Severity.OK))),
            gauge(
                    "balsa_health_tolerance",
                    "Number of further nodes that may fail without stopping a group. Reported"
                            + " only by the leader of the metadata group.",
                    health(Verdict::tolerance)),
            gauges(
                    "balsa_health_problem",
                    "1 for each problem of 'balsa status', by check, severity and subject."
                            + " Reported only by the leader of the metadata group.",
                    NodeTable::problems),
            gauge(
                    "balsa_disk_reserve_bytes",
                    "Free disk space in bytes below which writes are rejected (disk-reserve-bytes).",
                    now -> now.node().config().diskReserveBytes()),
            gauges(
                    "balsa_prefix_bytes",
                    "Memory usage in bytes by key prefix, for the groups that this node leads.",
                    (now, text) -> now.prefixes().forEach(row -> text.sample(row.bytes(), "prefix", label(row)))),
            gauges(
                    "balsa_prefix_keys",
                    "Number of keys by key prefix, for the groups that this node leads.",
                    (now, text) -> now.prefixes().forEach(row -> text.sample(row.keys(), "prefix", label(row)))));

    public static final List<Metric<NodeSample>> ALL = Stream.concat(
                    OWN.stream(), TierTable.ALL.stream().map(metric -> metric.<NodeSample>from(NodeSample::tier)))
            .toList();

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

    private static double ratio(long bytes, long base) {
        return base == 0 ? 1 : (double) bytes / (double) base;
    }

    /** Restricts a metric to nodes that lead no group. */
    private static <V> Function<NodeSample, @Nullable V> replica(Function<ReplicationStats, V> value) {
        return now -> now.replication().master() ? null : value.apply(now.replication());
    }

    /** Restricts a metric to nodes with cluster support enabled. */
    private static <V> Function<NodeSample, @Nullable V> cluster(Function<ClusterStats, V> value) {
        return now -> now.node().clusterEnabled() ? value.apply(now.cluster()) : null;
    }

    private static <V> Function<NodeSample, @Nullable V> health(Function<Verdict, V> value) {
        return now -> {
            Verdict verdict = now.health();
            return verdict == null ? null : value.apply(verdict);
        };
    }

    private static void problems(NodeSample now, MetricsText text) {
        Verdict verdict = now.health();
        if (verdict != null) {
            verdict.problems().stream()
                    .map(problem -> Map.entry(problem.check(), problem.subject()))
                    .distinct()
                    .forEach(of -> text.sample(
                            1,
                            "check",
                            of.getKey().label(),
                            "severity",
                            of.getKey().severity().label(),
                            "subject",
                            of.getValue()));
        }
    }

    private static void identity(NodeSample now, MetricsText text) {
        Map<String, String> values = ALL.stream()
                .filter(figure -> IDENTITY.contains(figure.name().field()))
                .collect(Collectors.toMap(figure -> figure.name().field(), figure -> figure.text(now)));
        text.sample(
                1,
                IDENTITY.stream()
                        .flatMap(name -> Stream.of(name, values.get(name)))
                        .toArray(String[]::new));
    }

    private static boolean isClusterOnPort(NodeSample now) {
        String setting = now.setting("info-cluster-enabled");
        return now.node().clusterEnabled()
                && (setting.equals("auto")
                        ? now.node().level().origin().isBelow(ClusterVersion.V3)
                        : setting.equals("yes"));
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
            Stream<String> shown = stats.percentiles().stream()
                    .map(percent -> String.format(
                            Locale.ROOT,
                            "p%s=%.3f",
                            percent,
                            cell.latencies.percentile(Double.parseDouble(percent) / 100) / 1e3));
            text.field("latency_percentiles_usec_" + name, shown.collect(Collectors.joining(",")));
        });
    }

    private static void replicas(List<ReplicationStats.Replica> live, InfoText text) {
        int i = 0;
        for (ReplicationStats.Replica replica : live) {
            text.field(
                    "slave" + i++,
                    "ip=" + replica.node().host() + ",port="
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

    private static String label(KeyCounts.Prefix prefix) {
        return MetricsText.label(prefix.name().getBytes(StandardCharsets.ISO_8859_1));
    }

    private static void memoryByKind(NodeSample now, MetricsText text) {
        text.sample(now.usedBytes(), "kind", "keys")
                .sample(Jvm.now().heapUsedBytes(), "kind", "heap")
                .sample(now.process().residentBytes(), "kind", "resident");
        if (ByteBufAllocator.DEFAULT instanceof ByteBufAllocatorMetricProvider buffers) {
            text.sample(buffers.metric().usedDirectMemory(), "kind", "direct");
        }
    }

    /** Returns null if the file system cannot be queried, so that an alert can detect the missing series. */
    private static @Nullable Long diskFreeBytes(NodeSample now) {
        try {
            return Files.getFileStore(now.node().config().dir()).getUsableSpace();
        } catch (IOException _) {
            return null;
        }
    }

    private static long compactingGroups(NodeSample now) {
        return now.sum(group -> group.compacting() ? 1 : 0);
    }
}
