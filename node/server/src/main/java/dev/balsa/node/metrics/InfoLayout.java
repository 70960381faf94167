package dev.balsa.node.metrics;

import dev.balsa.proto.command.BuiltInModule;
import dev.balsa.proxy.metrics.InfoName;
import dev.balsa.proxy.metrics.Metric;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * The layout of INFO: Redis' sections and fields in Redis' order, with the values that are constant in Balsa. A name
 * without a value is a placeholder for a metric. Metrics without a placeholder come last in their section. Stateless.
 */
public final class InfoLayout {
    private static final String TITLE = "# ";
    private static final String LINES = """
            # Server
            redis_version:
            redis_git_sha1:00000000
            redis_git_dirty:0
            redis_build_id:
            redis_mode:
            os:
            arch_bits:64
            monotonic_clock:JVM System.nanoTime
            multiplexing_api:
            gcc_version:0.0.0
            process_id:
            process_supervised:no
            run_id:
            tcp_port:
            server_time_usec:
            uptime_in_seconds:
            uptime_in_days:
            hz:10
            configured_hz:10
            lru_clock:
            executable:
            config_file:
            io_threads_active:
            # Clients
            connected_clients:
            cluster_connections:0
            maxclients:
            client_recent_max_input_buffer:0
            client_recent_max_output_buffer:0
            blocked_clients:
            tracking_clients:
            pubsub_clients:
            watching_clients:
            clients_in_timeout_table:0
            total_watched_keys:
            total_blocking_keys:
            total_blocking_keys_on_nokey:
            # Memory
            used_memory:
            used_memory_rss:
            used_memory_peak:
            used_memory_peak_perc:
            used_memory_overhead:0
            used_memory_startup:0
            used_memory_dataset:
            used_memory_dataset_perc:100.00%
            allocator_allocated:
            allocator_active:
            allocator_resident:
            allocator_muzzy:0
            total_system_memory:
            used_memory_lua:0
            used_memory_vm_eval:0
            used_memory_lua_human:0B
            used_memory_scripts_eval:0
            number_of_cached_scripts:
            number_of_functions:
            number_of_libraries:
            used_memory_vm_functions:0
            used_memory_vm_total:0
            used_memory_vm_total_human:0B
            used_memory_functions:0
            used_memory_scripts:
            maxmemory:
            maxmemory_policy:
            allocator_frag_ratio:
            allocator_frag_bytes:
            allocator_rss_ratio:
            allocator_rss_bytes:
            rss_overhead_ratio:1.00
            rss_overhead_bytes:0
            mem_fragmentation_ratio:
            mem_fragmentation_bytes:
            mem_not_counted_for_evict:
            mem_replication_backlog:0
            mem_total_replication_buffers:0
            mem_clients_slaves:0
            mem_clients_normal:0
            mem_cluster_links:0
            mem_aof_buffer:0
            mem_allocator:balsa-arena
            mem_overhead_db_hashtable_rehashing:0
            active_defrag_running:
            lazyfree_pending_objects:0
            lazyfreed_objects:
            # Persistence
            loading:
            async_loading:0
            current_cow_peak:0
            current_cow_size:0
            current_cow_size_age:0
            current_fork_perc:0.00
            current_save_keys_processed:0
            current_save_keys_total:0
            rdb_changes_since_last_save:
            rdb_bgsave_in_progress:
            rdb_last_save_time:
            rdb_last_bgsave_status:
            rdb_last_bgsave_time_sec:
            rdb_current_bgsave_time_sec:
            rdb_last_cow_size:0
            rdb_saves:
            rdb_last_load_keys_expired:0
            rdb_last_load_keys_loaded:0
            aof_enabled:
            aof_rewrite_in_progress:
            aof_rewrite_scheduled:0
            aof_last_rewrite_time_sec:
            aof_current_rewrite_time_sec:
            aof_last_bgrewrite_status:
            aof_rewrites_consecutive_failures:0
            aof_last_write_status:
            aof_last_cow_size:0
            module_fork_in_progress:0
            module_fork_last_cow_size:0
            aof_current_size:
            aof_base_size:0
            aof_pending_rewrite:0
            aof_buffer_length:0
            aof_pending_bio_fsync:0
            aof_delayed_fsync:0
            # Stats
            total_connections_received:
            total_commands_processed:
            instantaneous_ops_per_sec:
            total_net_input_bytes:
            total_net_output_bytes:
            total_net_repl_input_bytes:0
            total_net_repl_output_bytes:0
            instantaneous_input_kbps:
            instantaneous_output_kbps:
            instantaneous_input_repl_kbps:0.00
            instantaneous_output_repl_kbps:0.00
            rejected_connections:
            sync_full:0
            sync_partial_ok:0
            sync_partial_err:0
            expired_subkeys:
            expired_keys:
            expired_stale_perc:0.00
            expired_time_cap_reached_count:0
            expire_cycle_cpu_milliseconds:0
            evicted_keys:
            evicted_clients:
            evicted_scripts:
            total_eviction_exceeded_time:0
            current_eviction_exceeded_time:0
            keyspace_hits:
            keyspace_misses:
            pubsub_channels:
            pubsub_patterns:
            pubsubshard_channels:
            latest_fork_usec:0
            total_forks:0
            migrate_cached_sockets:0
            slave_expires_tracked_keys:0
            active_defrag_hits:
            active_defrag_misses:0
            active_defrag_key_hits:0
            active_defrag_key_misses:0
            total_active_defrag_time:0
            current_active_defrag_time:0
            active_defrag_running:
            tracking_total_keys:
            tracking_total_items:
            tracking_total_prefixes:
            unexpected_error_replies:
            total_error_replies:
            dump_payload_sanitizations:0
            total_reads_processed:
            total_writes_processed:
            io_threaded_reads_processed:0
            io_threaded_writes_processed:0
            client_query_buffer_limit_disconnections:
            client_output_buffer_limit_disconnections:
            reply_buffer_shrinks:0
            reply_buffer_expands:0
            acl_access_denied_auth:
            acl_access_denied_cmd:
            acl_access_denied_key:
            acl_access_denied_channel:
            acl_access_denied_db:
            balsa_commands_executed_here:
            balsa_tracked_keys_sent:
            # Replication
            role:
            master_host:
            master_port:
            master_link_status:
            master_last_io_seconds_ago:
            master_sync_in_progress:
            slave_read_repl_offset:
            slave_repl_offset:
            slave_priority:
            slave_read_only:
            replica_announced:
            connected_slaves:
            slave:
            master_failover_state:no-failover
            master_replid:
            master_replid2:0000000000000000000000000000000000000000
            master_repl_offset:
            second_repl_offset:-1
            repl_backlog_active:1
            repl_backlog_size:
            repl_backlog_first_byte_offset:0
            repl_backlog_histlen:0
            # CPU
            used_cpu_sys:
            used_cpu_user:
            used_cpu_sys_children:0.000000
            used_cpu_user_children:0.000000
            # Modules
            <modules>
            # Search
            # Tier
            # Commandstats
            # Errorstats
            # Latencystats
            # Cluster
            # Keyspace
            # Balsa_databases
            # Balsa_groups
            """.replace("<modules>", BuiltInModule.info());
    private static final List<String> GROUP = List.of(
            "slots:",
            "role:",
            "term:",
            "leader:",
            "first:",
            "last:",
            "committed:",
            "applied:",
            "snapshot:",
            "lag:",
            "keys:",
            "bytes:",
            "log_bytes:",
            "log_time:");

    private InfoLayout() {}

    /** The lines of each section, by its title. */
    public static <S> Map<String, List<Metric<S>>> sections(List<Metric<S>> table) {
        Map<String, List<Metric<S>>> sections = new LinkedHashMap<>();
        LINES.lines()
                .filter(line -> line.startsWith(TITLE))
                .map(line -> line.substring(TITLE.length()))
                .forEach(title -> sections.put(title, section(title, table)));
        return sections;
    }

    static <S> List<Metric<S>> section(String title, List<Metric<S>> table) {
        List<String> places = LINES.lines()
                .dropWhile(line -> !line.equals(TITLE + title))
                .skip(1)
                .takeWhile(line -> !line.startsWith(TITLE))
                .toList();
        return ordered(
                places,
                table.stream()
                        .filter(figure -> figure.name().section().equals(title))
                        .toList());
    }

    /** Returns the fields of a group's line, in order. */
    public static <S> List<Metric<S>> group(List<Metric<S>> table) {
        return ordered(
                GROUP,
                table.stream()
                        .filter(figure -> !figure.name().field().isEmpty())
                        .toList());
    }

    private static <S> List<Metric<S>> ordered(List<String> places, List<Metric<S>> figures) {
        Map<String, Metric<S>> rest = new LinkedHashMap<>();
        for (Metric<S> figure : figures) {
            if (rest.put(figure.name().field(), figure) != null) {
                throw new IllegalArgumentException(
                        "duplicate metric name: " + figure.name().field());
            }
        }
        List<Metric<S>> lines = new ArrayList<>();
        for (String place : places) {
            int colon = place.indexOf(':');
            String name = place.substring(0, colon);
            String always = place.substring(colon + 1);
            lines.add(
                    always.isEmpty()
                            ? Objects.requireNonNull(rest.remove(name), () -> "no metric is named " + name)
                            : new InfoName<S>("", name).text(_ -> always));
        }
        lines.addAll(rest.values());
        return lines;
    }
}
