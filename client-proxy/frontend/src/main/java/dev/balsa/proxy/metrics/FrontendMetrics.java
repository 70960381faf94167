package dev.balsa.proxy.metrics;

import static dev.balsa.proxy.metrics.Metric.counter;
import static dev.balsa.proxy.metrics.Metric.counters;
import static dev.balsa.proxy.metrics.Metric.gauge;
import static dev.balsa.proxy.metrics.Metric.histogram;

import dev.balsa.proto.acl.Denial;
import dev.balsa.proxy.frontend.Frontend;
import dev.balsa.proxy.frontend.FrontendStats.CommandStat;
import dev.balsa.proxy.pubsub.ChannelKind;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * The figures of clients and commands, which nodes and proxies count alike. For Prometheus the names are those of
 * redis_exporter, so dashboards and alerts for Redis go on. Stateless.
 */
public final class FrontendMetrics {
    /** Error codes with a series of their own. Scripts make up others, which are counted together. */
    private static final Set<String> ERRORS = Set.of(
            "ASK", "BUSY", "BUSYGROUP", "BUSYKEY", "CLUSTERDOWN", "CROSSSLOT", "DENIED", "ERR", "EXECABORT",
            "INVALIDOBJ", "LOADING", "MASTERDOWN", "MISCONF", "MOVED", "NOAUTH", "NOGROUP", "NOPERM", "NOPROTO",
            "NOREPLICAS", "NOSCRIPT", "NOTBUSY", "NOTREADY", "OOM", "READONLY", "TRYAGAIN", "UNBLOCKED", "UNKILLABLE",
            "WRONGPASS", "WRONGTYPE");

    private static final List<Metric<CommandStat>> COMMANDS = List.of(
            command("calls").number(CommandStat::calls).counter("redis_commands_total", "Calls of a command."),
            command("usec").number(FrontendMetrics::micros),
            counter("redis_commands_duration_seconds_total",
                    "Time from the arrival of requests to their replies, with the way through the log.",
                    command -> command.nanos() / 1e9),
            command("usec_per_call").decimal("%.2f",
                    command -> command.calls() == 0 ? 0 : (double) micros(command) / command.calls()),
            command("rejected_calls").number(CommandStat::rejected)
                    .counter("redis_commands_rejected_calls_total", "Requests refused before they were tried."),
            command("failed_calls").number(CommandStat::failed)
                    .counter("redis_commands_failed_calls_total", "Requests answered with an error."));

    public static final List<Metric<Frontend>> ALL = List.of(
            info("Clients", "connected_clients").number(frontend -> frontend.clients().count())
                    .gauge("redis_connected_clients", "Client connections now."),
            info("Clients", "blocked_clients").number(frontend -> frontend.clients().blocked())
                    .gauge("redis_blocked_clients", "Clients that wait in a blocking command."),
            info("Clients", "tracking_clients").number(frontend -> frontend.invalidations().clients())
                    .gauge("redis_tracking_clients", "Clients that keep copies of values."),
            info("Clients", "total_blocking_keys").number(frontend -> frontend.clients().blockingKeys(false))
                    .gauge("redis_total_blocking_keys", "Keys that clients wait for."),
            info("Clients", "total_blocking_keys_on_nokey").number(frontend -> frontend.clients().blockingKeys(true))
                    .gauge("redis_total_blocking_keys_on_nokey", "Those whose end ends the waiting, too."),
            info("Clients", "maxclients").number(frontend -> frontend.settings().maxclients())
                    .gauge("redis_max_clients", "maxclients."),
            gauge("redis_config_maxclients", "maxclients, by its other name.", frontend ->
                    frontend.settings().maxclients()),
            info("Stats", "pubsub_channels").number(frontend -> frontend.channels().names(ChannelKind.CHANNEL))
                    .gauge("redis_pubsub_channels", "Channels with a subscriber here."),
            info("Stats", "pubsub_patterns").number(frontend -> frontend.channels().names(ChannelKind.PATTERN))
                    .gauge("redis_pubsub_patterns", "Patterns with a subscriber here."),
            info("Stats", "pubsubshard_channels").number(frontend -> frontend.channels().names(ChannelKind.SHARD))
                    .gauge("redis_pubsubshard_channels", "Shard channels with a subscriber here."),
            info("Stats", "total_connections_received").number(frontend -> frontend.stats().connectionsReceived())
                    .counter("redis_connections_received_total", "Connections accepted."),
            info("Stats", "rejected_connections").number(frontend -> frontend.stats().connectionsRejected())
                    .counter("redis_rejected_connections_total", "Connections refused because of maxclients."),
            info("Stats", "evicted_clients").number(frontend -> frontend.stats().evictedClients())
                    .counter("redis_evicted_clients_total", "Connections closed because of maxmemory-clients."),
            counter("redis_client_output_buffer_limit_disconnections_total",
                    "Connections closed because they did not take their replies.",
                    frontend -> frontend.stats().outputLimitDisconnections()),
            info("Stats", "total_commands_processed").number(frontend -> frontend.stats().commandsProcessed())
                    .counter("redis_commands_processed_total", "Commands processed."),
            info("Stats", "total_net_input_bytes").number(frontend -> frontend.stats().netInputBytes())
                    .counter("redis_net_input_bytes_total", "Bytes read from clients."),
            info("Stats", "total_net_output_bytes").number(frontend -> frontend.stats().netOutputBytes())
                    .counter("redis_net_output_bytes_total", "Bytes written to clients."),
            info("Stats", "total_reads_processed").number(frontend -> frontend.stats().reads())
                    .counter("redis_total_reads_processed", "How often data was read from clients."),
            info("Stats", "total_writes_processed").number(frontend -> frontend.stats().writes())
                    .counter("redis_total_writes_processed", "How often data was written to clients."),
            denied("auth", Denial.Reason.AUTH, "Logins that failed."),
            denied("cmd", Denial.Reason.COMMAND, "Commands that their user may not run."),
            denied("key", Denial.Reason.KEY, "Commands with a key that their user may not use."),
            denied("channel", Denial.Reason.CHANNEL, "Commands with a channel that their user may not use."),
            info("Stats", "tracking_total_keys").number(frontend -> frontend.invalidations().keys()),
            info("Stats", "tracking_total_items").number(frontend -> frontend.invalidations().items()),
            info("Stats", "tracking_total_prefixes").number(frontend -> frontend.invalidations().prefixes()),
            info("Stats", "balsa_tracked_keys_sent").number(frontend -> frontend.invalidations().sentToFrontends()),
            info("Commandstats", "cmdstat_").each(frontend -> frontend.stats().commandStats(), "cmd", CommandStat::name,
                    COMMANDS),
            info("Errorstats", "errorstat_").written(frontend -> frontend.stats().errorStats(), (errors, text) ->
                    errors.forEach(
                            (code, count) -> text.line("errorstat_" + code, line -> line.field("count", count)))),
            counters("redis_errors_total", "Error replies by their first word.", (frontend, text) ->
                    known(frontend.stats().errorStats()).forEach((code, count) -> text.sample(count, "err", code))),
            histogram("balsa_request_seconds", "Time from the arrival of requests to their replies.",
                    frontend -> frontend.stats().requestTimes()));

    private FrontendMetrics() {}

    private static InfoName<Frontend> info(String section, String field) {
        return new InfoName<>(section, field);
    }

    private static Metric<Frontend> denied(String what, Denial.Reason reason, String help) {
        return info("Stats", "acl_access_denied_" + what).number(frontend -> frontend.stats().denials(reason))
                .counter("redis_acl_access_denied_" + what + "_total", help);
    }

    private static InfoName<CommandStat> command(String part) {
        return new InfoName<>("", part);
    }

    private static long micros(CommandStat command) {
        return command.nanos() / 1000;
    }

    private static Map<String, Long> known(Map<String, Long> errors) {
        Map<String, Long> known = new TreeMap<>();
        errors.forEach((code, count) -> known.merge(ERRORS.contains(code) ? code : "other", count, Long::sum));
        return known;
    }
}
