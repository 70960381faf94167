package dev.balsa.proxy.server;

import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.resp.RespReply;
import dev.balsa.proto.resp.RespWriter;
import dev.balsa.proxy.frontend.Client;
import dev.balsa.proxy.frontend.Frontend;
import dev.balsa.proxy.frontend.FrontendStats;
import dev.balsa.proxy.frontend.Sentinel;
import dev.balsa.proxy.metrics.InfoText;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;

/** Turns the INFO of one node into that of a single primary with the clients of the whole cluster. Thread-safe. */
record ClusterInfo(Frontend frontend) {
    /** The sections that contain sums over all processes. */
    private static final List<String> SUMMED = List.of("Clients", "Stats", "Commandstats", "Errorstats");

    private static final Pattern OF_REPLICAS = Pattern.compile(
            "master_(host|port|link_.*|last_io_seconds_ago|sync_in_progress)|slave_.*|replica_announced");

    /** Returns whether the text needs the {@link #share}s of the processes. */
    boolean needsShares(InfoFields info) {
        return SUMMED.stream().anyMatch(info::has) || info.has("Keyspace") && hasPartialNodes();
    }

    private boolean hasPartialNodes() {
        ClusterMap map = frontend.view().map();
        return map.groups().stream()
                .anyMatch(group -> group.members().size() < map.nodes().size());
    }

    /** Returns this process's part of the sums, as an INFO text. It counts applications, not links. */
    String share() {
        List<Client> clients = frontend.clients().applications();
        FrontendStats stats = frontend.stats();
        InfoText text = new InfoText();
        text.section("Clients");
        text.field("connected_clients", clients.size());
        text.field(
                "blocked_clients",
                clients.stream().filter(client -> client.waiting() != null).count());
        text.field(
                "pubsub_clients",
                clients.stream().filter(client -> client.session().listens()).count());
        text.field(
                "watching_clients",
                clients.stream().filter(client -> client.watchedKeys() > 0).count());
        text.field("tracking_clients", frontend.invalidations().clients());
        text.section("Stats");
        text.field("total_connections_received", stats.applicationConnections());
        text.field("rejected_connections", stats.connectionsRejected());
        text.field("total_commands_processed", stats.applicationCommands());
        text.field("evicted_clients", stats.evictedClients());
        text.field(
                "total_error_replies",
                stats.errorStats(false).values().stream()
                        .mapToLong(count -> count)
                        .sum());
        text.section("Commandstats");
        stats.commandStats(false)
                .forEach(command -> text.line(
                        "cmdstat_" + command.name(),
                        line -> line.field("calls", command.calls())
                                .field("usec", command.nanos() / 1000)
                                .field("usec_per_call", 0)
                                .field("rejected_calls", command.rejected())
                                .field("failed_calls", command.failed())));
        text.section("Errorstats");
        stats.errorStats(false)
                .forEach((code, count) -> text.line("errorstat_" + code, line -> line.field("count", count)));
        return text.toString();
    }

    /** Replaces the figures of one node by the sums. */
    void total(InfoFields info, InfoFields sums) {
        for (String title : List.of("Clients", "Stats")) {
            info.section(title).replaceAll((name, value) -> sums.section(title).getOrDefault(name, value));
        }
        sums.section("Commandstats").replaceAll((_, line) -> {
            Map<String, String> parts = InfoFields.parts(line);
            double each = Double.parseDouble(parts.getOrDefault("usec", "0"))
                    / Math.max(1, Long.parseLong(parts.getOrDefault("calls", "0")));
            parts.put("usec_per_call", String.format(Locale.ROOT, "%.2f", each));
            return InfoFields.line(parts);
        });
        for (String title : hasPartialNodes()
                ? List.of("Commandstats", "Errorstats", "Keyspace")
                : List.of("Commandstats", "Errorstats")) {
            info.section(title).clear();
            info.section(title).putAll(sums.section(title));
        }
    }

    /** Replaces what the node says about its role and its mode. */
    void identify(InfoFields info) {
        info.section("Server").replace("redis_version", Frontend.REDIS_VERSION);
        info.section("Server").replace("redis_mode", "standalone");
        // A node of an earlier release lacks the field, and its clients rely on its own answer.
        String enabled = info.section("Cluster").remove(OneServer.PORT_CLUSTER_ENABLED);
        if (enabled != null) {
            info.section("Cluster").replace("cluster_enabled", enabled);
        }
        Map<String, String> replication = info.section("Replication");
        if (!"slave".equals(replication.get("role"))) {
            return;
        }
        Map<String, String> rest = new LinkedHashMap<>(replication);
        rest.keySet().removeIf(OF_REPLICAS.asMatchPredicate());
        replication.clear();
        List<ClusterMap.Node> replicas = replicas();
        replication.put("role", "master");
        replication.put("connected_slaves", Integer.toString(replicas.size()));
        for (ClusterMap.Node node : replicas) {
            replication.put(
                    "slave" + replicas.indexOf(node),
                    "ip=" + node.host() + ",port=" + node.port() + ",state=online,offset="
                            + rest.getOrDefault("master_repl_offset", "0") + ",lag=0");
        }
        rest.forEach(replication::putIfAbsent);
    }

    /** Converts the reply of a follower to ROLE. */
    byte[] role(byte[] reply) {
        if (!(RespReply.parse(reply) instanceof RespReply.Array(List<RespReply> items))
                || items.size() != 5
                || !(items.getLast() instanceof RespReply.Int(long offset))) {
            return reply;
        }
        List<ClusterMap.Node> replicas = replicas();
        RespWriter out = new RespWriter(256);
        out.array(3);
        out.bulk("master");
        out.integer(offset);
        out.array(replicas.size());
        for (ClusterMap.Node node : replicas) {
            out.array(3);
            out.bulk(node.host());
            out.bulk(node.port());
            out.bulk(offset);
        }
        return out.copy();
    }

    /** A follower presents the other running nodes as its replicas, as a leader does. */
    private List<ClusterMap.Node> replicas() {
        List<ClusterMap.Node> nodes = frontend.sentinel().members().stream()
                .map(Sentinel.Member::node)
                .filter(node -> !frontend.view().isHere(node.clusterAddress()))
                .toList();
        return frontend.view().isNode() || nodes.isEmpty() ? nodes : nodes.subList(1, nodes.size());
    }
}
