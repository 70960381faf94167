package dev.balsa.proxy.server;

import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespWriter;
import dev.balsa.proxy.backend.Request;
import dev.balsa.proxy.frontend.Frontend;
import dev.balsa.proxy.frontend.Sentinel;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The SENTINEL subcommands with which clients discover a master. Owned by one connection.
 *
 * @param local the address at which the client has reached this process
 * @param ownPort whether that is {@code sentinel-port}
 */
public record SentinelCommands(Frontend frontend, SocketAddress local, boolean tls, boolean ownPort) {
    private static final String NO_MASTER = "ERR No such master with that name";

    private record Address(String id, String host, int port) {}

    /** Writes the reply. Call it after the links to the nodes have been established. */
    public void run(Args args, RespWriter reply) {
        String verb = args.count() < 2 ? "" : args.text(1).toLowerCase(Locale.ROOT);
        List<String> names = frontend.settings().sentinelNames();
        boolean named = Set.of(
                        "get-master-addr-by-name",
                        "get-primary-addr-by-name",
                        "master",
                        "primary",
                        "replicas",
                        "slaves",
                        "sentinels",
                        "ckquorum")
                .contains(verb);
        Address master = master();
        if (!named && !Set.of("masters", "primaries", "myid").contains(verb)) {
            reply.error("ERR unknown subcommand '" + verb.replaceAll("[^ -~]", " ") + "'. Balsa elects its leaders"
                    + " itself, and serves only the SENTINEL subcommands for discovery");
        } else if (args.count() != (named ? 3 : 2)) {
            reply.error("ERR wrong number of arguments for 'sentinel|" + verb + "' command");
        } else if (named && !names.contains(args.text(2)) && verb.startsWith("get-")) {
            reply.nilArray();
        } else if (named && !names.contains(args.text(2))) {
            reply.error(NO_MASTER);
        } else if (verb.equals("ckquorum")
                && frontend.isClustered()
                && !frontend.sentinel().hasQuorum()) {
            reply.error("NOQUORUM " + (sentinels().size() + 1)
                    + " usable Sentinels. Not enough available Sentinels to reach"
                    + " the majority and authorize a failover");
        } else if (master == null) {
            reply.error(Request.Refusal.CLUSTER_DOWN);
        } else {
            answer(verb, named ? List.of(args.text(2)) : names, master, reply);
        }
    }

    private void answer(String verb, List<String> names, Address master, RespWriter reply) {
        List<Address> sentinels = sentinels();
        switch (verb) {
            case "masters", "primaries" -> {
                reply.array(names.size());
                names.forEach(name -> master(name, master, sentinels.size(), reply));
            }
            case "master", "primary" -> master(names.getFirst(), master, sentinels.size(), reply);
            // Every node reports itself as a master, so none could pass a client's check of a replica.
            case "replicas", "slaves" -> reply.array(0);
            case "sentinels" -> {
                reply.array(sentinels.size());
                sentinels.forEach(sentinel -> instance(sentinel.id, sentinel, "sentinel", List.of(), reply));
            }
            case "ckquorum" -> reply.simple("OK " + (sentinels.size() + 1) + " usable Sentinels");
            case "myid" ->
                reply.bulk(frontend.view().map().nodes().stream()
                        .filter(node -> frontend.view().isHere(node.clusterAddress()))
                        .map(ClusterMap.Node::id)
                        .findAny()
                        .orElse("0".repeat(40)));
            default -> {
                reply.array(2);
                reply.bulk(master.host);
                reply.bulk(master.port);
            }
        }
    }

    private @Nullable Address master() {
        List<ClusterMap.Node> nodes = frontend.view().map().nodes();
        if (!frontend.isClustered() && !nodes.isEmpty() && local instanceof InetSocketAddress here) {
            ClusterMap.Node self = nodes.getFirst();
            return new Address(self.id(), here.getAddress().getHostAddress(), ownPort ? self.port() : here.getPort());
        }
        Sentinel.Member master = frontend.sentinel().master();
        return master == null
                ? null
                : new Address(master.node().id(), master.node().host(), master.port(tls));
    }

    /** Returns the other nodes, with the kind of port that the client uses. */
    private List<Address> sentinels() {
        return frontend.sentinel().members().stream()
                .filter(member -> !frontend.view().isHere(member.node().clusterAddress()))
                .map(member -> new Address(
                        member.node().id(),
                        member.node().host(),
                        ownPort ? member.run().sentinelPort() : member.port(tls)))
                .filter(address -> address.port != 0)
                .toList();
    }

    private static void master(String name, Address master, int sentinels, RespWriter reply) {
        instance(
                name,
                master,
                "master",
                List.of(
                        "role-reported",
                        "master",
                        "config-epoch",
                        "0",
                        "num-slaves",
                        "0",
                        "num-other-sentinels",
                        Integer.toString(sentinels),
                        "quorum",
                        Integer.toString((sentinels + 1) / 2 + 1),
                        "failover-timeout",
                        "180000",
                        "parallel-syncs",
                        "1"),
                reply);
    }

    /** Some clients read the first fields by position. */
    private static void instance(String name, Address at, String flags, List<String> more, RespWriter reply) {
        List<String> fields = List.of(
                "name",
                name,
                "ip",
                at.host,
                "port",
                Integer.toString(at.port),
                "runid",
                at.id,
                "flags",
                flags,
                "link-pending-commands",
                "0",
                "link-refcount",
                "1",
                "last-ping-sent",
                "0",
                "last-ok-ping-reply",
                "0",
                "last-ping-reply",
                "0",
                "down-after-milliseconds",
                "3000");
        reply.map((fields.size() + more.size()) / 2);
        fields.forEach(reply::bulk);
        more.forEach(reply::bulk);
    }
}
