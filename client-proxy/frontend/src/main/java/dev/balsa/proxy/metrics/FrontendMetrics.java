package dev.balsa.proxy.metrics;

import static dev.balsa.proxy.metrics.Metric.counter;
import static dev.balsa.proxy.metrics.Metric.counters;
import static dev.balsa.proxy.metrics.Metric.gauge;
import static dev.balsa.proxy.metrics.Metric.histogram;

import dev.balsa.proto.acl.Denial;
import dev.balsa.proxy.acl.Account;
import dev.balsa.proxy.acl.UserLimits;
import dev.balsa.proxy.frontend.Client;
import dev.balsa.proxy.frontend.Frontend;
import dev.balsa.proxy.frontend.FrontendStats.CommandStat;
import dev.balsa.proxy.pubsub.ChannelKind;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * The client and command metrics that nodes and proxies share. The Prometheus names are those of redis_exporter, so
 * existing Redis dashboards and alerts keep working. Stateless.
 */
public final class FrontendMetrics {
    /** Error codes that get their own series. Scripts can return arbitrary codes, which share one series. */
    private static final Set<String> ERRORS = Set.of(
            "ASK",
            "BUSY",
            "BUSYGROUP",
            "BUSYKEY",
            "CLUSTERDOWN",
            "CROSSSLOT",
            "DENIED",
            "ERR",
            "EXECABORT",
            "INVALIDOBJ",
            "LOADING",
            "MASTERDOWN",
            "MISCONF",
            "MOVED",
            "NOAUTH",
            "NOGROUP",
            "NOPERM",
            "NOPROTO",
            "NOREPLICAS",
            "NOSCRIPT",
            "NOTBUSY",
            "NOTREADY",
            "OOM",
            "READONLY",
            "TRYAGAIN",
            "UNBLOCKED",
            "UNKILLABLE",
            "WRONGPASS",
            "WRONGTYPE");

    private static final List<Metric<CommandStat>> COMMANDS = List.of(
            command("calls").number(CommandStat::calls).counter("redis_commands_total", "Number of calls, by command."),
            command("usec").number(FrontendMetrics::micros),
            counter(
                    "redis_commands_duration_seconds_total",
                    "Total time from request arrival to reply, including replication, in seconds, by command.",
                    command -> command.nanos() / 1e9),
            command("usec_per_call")
                    .decimal("%.2f", command -> command.calls() == 0 ? 0 : (double) micros(command) / command.calls()),
            command("rejected_calls")
                    .number(CommandStat::rejected)
                    .counter(
                            "redis_commands_rejected_calls_total",
                            "Number of calls rejected before execution, by command."),
            command("failed_calls")
                    .number(CommandStat::failed)
                    .counter(
                            "redis_commands_failed_calls_total",
                            "Number of calls that failed with an error reply, by command."));

    private record LimitedUser(UserLimits.Quota quota, int connections) {}

    private static final List<Metric<LimitedUser>> USERS = List.of(
            gauge(
                    "balsa_user_connections",
                    "Number of connections that have logged in as a user of user-limits.",
                    LimitedUser::connections),
            counter(
                    "balsa_user_rejected_logins_total",
                    "Number of logins rejected because of user-limits.",
                    user -> user.quota.rejectedLogins()),
            counter(
                    "balsa_user_commands_total",
                    "Number of commands of a user of user-limits.",
                    user -> user.quota.commands()),
            counter(
                    "balsa_user_delayed_commands_total",
                    "Number of commands delayed because of user-limits.",
                    user -> user.quota.delayedCommands()));

    public static final List<Metric<Frontend>> ALL = List.of(
            info("Clients", "connected_clients")
                    .number(frontend -> frontend.clients().count())
                    .gauge("redis_connected_clients", "Number of open client connections."),
            info("Clients", "blocked_clients")
                    .number(frontend -> frontend.clients().blocked())
                    .gauge("redis_blocked_clients", "Number of clients waiting in a blocking command."),
            info("Clients", "tracking_clients")
                    .number(frontend -> frontend.invalidations().clients())
                    .gauge("redis_tracking_clients", "Number of clients with client-side caching (CLIENT TRACKING)."),
            info("Clients", "pubsub_clients")
                    .number(frontend ->
                            count(frontend, client -> client.session().listens()))
                    .gauge("redis_pubsub_clients", "Number of clients with a Pub/Sub subscription."),
            info("Clients", "watching_clients")
                    .number(frontend -> count(frontend, client -> client.watchedKeys() > 0))
                    .gauge("redis_watching_clients", "Number of clients that watch keys (WATCH)."),
            info("Clients", "total_blocking_keys")
                    .number(frontend -> frontend.clients().blockingKeys(false))
                    .gauge("redis_total_blocking_keys", "Number of keys on which clients are blocked."),
            info("Clients", "total_blocking_keys_on_nokey")
                    .number(frontend -> frontend.clients().blockingKeys(true))
                    .gauge(
                            "redis_total_blocking_keys_on_nokey",
                            "Number of keys with blocked clients that are unblocked when the key is deleted."),
            info("Clients", "maxclients")
                    .number(frontend -> frontend.settings().maxclients())
                    .gauge("redis_max_clients", "Maximum number of client connections (maxclients)."),
            gauge(
                    "redis_config_maxclients",
                    "Maximum number of client connections; same as redis_max_clients.",
                    frontend -> frontend.settings().maxclients()),
            info("Stats", "pubsub_channels")
                    .number(frontend -> frontend.channels().names(ChannelKind.CHANNEL))
                    .gauge("redis_pubsub_channels", "Number of Pub/Sub channels with subscribers on this process."),
            info("Stats", "pubsub_patterns")
                    .number(frontend -> frontend.channels().names(ChannelKind.PATTERN))
                    .gauge("redis_pubsub_patterns", "Number of Pub/Sub patterns with subscribers on this process."),
            info("Stats", "pubsubshard_channels")
                    .number(frontend -> frontend.channels().names(ChannelKind.SHARD))
                    .gauge("redis_pubsubshard_channels", "Number of shard channels with subscribers on this process."),
            counter(
                    "balsa_pubsub_gaps_total",
                    "Number of times that all subscribers were disconnected because messages may have been lost.",
                    frontend -> frontend.channels().gaps()),
            info("Stats", "total_connections_received")
                    .number(frontend -> frontend.stats().connectionsReceived())
                    .counter("redis_connections_received_total", "Number of client connections accepted."),
            info("Stats", "rejected_connections")
                    .number(frontend -> frontend.stats().connectionsRejected())
                    .counter(
                            "redis_rejected_connections_total",
                            "Number of connections rejected because of maxclients."),
            info("Stats", "evicted_clients")
                    .number(frontend -> frontend.stats().evictedClients())
                    .counter(
                            "redis_evicted_clients_total",
                            "Number of clients disconnected because of maxmemory-clients."),
            info("Stats", "client_query_buffer_limit_disconnections")
                    .number(frontend -> frontend.stats().queryLimitDisconnections())
                    .counter(
                            "redis_client_query_buffer_limit_disconnections_total",
                            "Number of clients disconnected for exceeding client-query-buffer-limit."),
            info("Stats", "client_output_buffer_limit_disconnections")
                    .number(frontend -> frontend.stats().outputLimitDisconnections())
                    .counter(
                            "redis_client_output_buffer_limit_disconnections_total",
                            "Number of clients disconnected for exceeding an output buffer limit."),
            info("Stats", "total_commands_processed")
                    .number(frontend -> frontend.stats().commandsProcessed())
                    .counter("redis_commands_processed_total", "Number of commands processed."),
            info("Stats", "total_net_input_bytes")
                    .number(frontend -> frontend.stats().netInputBytes())
                    .counter("redis_net_input_bytes_total", "Bytes read from clients."),
            info("Stats", "total_net_output_bytes")
                    .number(frontend -> frontend.stats().netOutputBytes())
                    .counter("redis_net_output_bytes_total", "Bytes written to clients."),
            info("Stats", "total_reads_processed")
                    .number(frontend -> frontend.stats().reads())
                    .counter("redis_total_reads_processed", "Number of socket reads from clients."),
            info("Stats", "total_writes_processed")
                    .number(frontend -> frontend.stats().writes())
                    .counter("redis_total_writes_processed", "Number of socket writes to clients."),
            denied("auth", Denial.Reason.AUTH, "Number of failed authentication attempts."),
            denied("cmd", Denial.Reason.COMMAND, "Number of commands denied by ACL command permissions."),
            denied("key", Denial.Reason.KEY, "Number of commands denied by ACL key permissions."),
            denied("db", Denial.Reason.DATABASE, "Number of commands denied by ACL database permissions."),
            denied("channel", Denial.Reason.CHANNEL, "Number of commands denied by ACL channel permissions."),
            info("Stats", "tracking_total_keys")
                    .number(frontend -> frontend.invalidations().keys()),
            info("Stats", "tracking_total_items")
                    .number(frontend -> frontend.invalidations().items()),
            info("Stats", "tracking_total_prefixes")
                    .number(frontend -> frontend.invalidations().prefixes()),
            info("Stats", "balsa_tracked_keys_sent")
                    .number(frontend -> frontend.invalidations().sentToFrontends()),
            info("Commandstats", "cmdstat_")
                    .each(frontend -> frontend.stats().commandStats(), "cmd", CommandStat::name, COMMANDS),
            info("Errorstats", "errorstat_")
                    .written(
                            frontend -> frontend.stats().errorStats(),
                            (errors, text) -> errors.forEach((code, count) ->
                                    text.line("errorstat_" + code, line -> line.field("count", count)))),
            counters(
                    "redis_errors_total",
                    "Number of error replies, by error code.",
                    (frontend, text) -> known(frontend.stats().errorStats())
                            .forEach((code, count) -> text.sample(count, "err", code))),
            info("", "").each(FrontendMetrics::limitedUsers, "user", FrontendMetrics::label, USERS),
            histogram(
                    "balsa_request_seconds",
                    "Time from request arrival to reply, in seconds.",
                    frontend -> frontend.stats().requestTimes()));

    private FrontendMetrics() {}

    private static InfoName<Frontend> info(String section, String field) {
        return new InfoName<>(section, field);
    }

    private static List<LimitedUser> limitedUsers(Frontend frontend) {
        return frontend.settings().userLimits().all().stream()
                .map(quota -> {
                    Account account = frontend.users().find(quota.user());
                    return new LimitedUser(quota, account == null ? 0 : account.connected(0));
                })
                .toList();
    }

    private static String label(LimitedUser user) {
        return MetricsText.label(user.quota.user().getBytes(StandardCharsets.ISO_8859_1));
    }

    private static int count(Frontend frontend, Predicate<Client> matches) {
        return frontend.clients().select(matches).size();
    }

    private static Metric<Frontend> denied(String what, Denial.Reason reason, String help) {
        return info("Stats", "acl_access_denied_" + what)
                .number(frontend -> frontend.stats().denials(reason))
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
