package dev.balsa.proxy;

import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.internal.InternalCommand;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.ReplyBytes;
import dev.balsa.proto.resp.RequestBytes;
import dev.balsa.proxy.backend.Backend;
import dev.balsa.proxy.backend.InternalRequest;
import dev.balsa.proxy.backend.Request;
import dev.balsa.proxy.backend.Response;
import dev.balsa.proxy.frontend.Frontend;
import dev.balsa.proxy.route.NodeReplies;
import dev.balsa.proxy.server.OneServer;
import dev.balsa.proxy.upstream.AtNodes;
import dev.balsa.proxy.upstream.ReplicaTunnels;
import dev.balsa.proxy.upstream.UpstreamSettings;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * Handles a proxy's keyless commands: forwards each to one reachable node, or to all nodes if it applies to all.
 * Thread-safe: per-request state is confined to the request's event loop.
 */
final class ProxyAdmin implements Backend {
    private static final String DOWN = Request.Refusal.CLUSTER_DOWN;

    private final Topology topology;
    private final AtNodes atNodes;
    private final ReplicaTunnels tunnels;
    private final ProxySettings own;
    private final Runnable shutdown;
    private final Supplier<Frontend> frontend;
    private final Map<Request, Request> waiting = new ConcurrentHashMap<>();
    private volatile int preferred;

    /**
     * @param own the settings that CONFIG handles in the proxy instead of the nodes
     * @param shutdown stops this process; called on an event loop
     * @param frontend supplies the frontend that this backend serves
     */
    ProxyAdmin(
            Topology topology,
            ProxySettings own,
            Runnable shutdown,
            UpstreamSettings links,
            Supplier<Frontend> frontend) {
        this.topology = topology;
        this.atNodes = new AtNodes(topology.upstreams());
        this.own = own;
        this.shutdown = shutdown;
        this.frontend = frontend;
        this.tunnels = new ReplicaTunnels(frontend, links, () -> fullReplica(topology));
    }

    /** Returns the cluster address of a node that has all groups, preferably a leader, because that one is up. */
    private static String fullReplica(Topology topology) {
        ClusterMap map = topology.map();
        List<String> full = map.nodes().stream()
                .filter(node -> map.hasAllGroups(node.id()))
                .map(ClusterMap.Node::clusterAddress)
                .toList();
        String first = topology.leaderAddress(topology.slots().groupOf(0));
        // Without a full replica, any node explains the remedy.
        return full.isEmpty() || full.contains(first)
                ? first
                : map.groups().stream()
                        .map(group -> topology.leaderAddress(group.id()))
                        .filter(full::contains)
                        .findFirst()
                        .orElse(full.getFirst());
    }

    @Override
    public void submit(Request request, Args given) {
        Args kept = RequestBytes.copy(given);
        if (InternalCommand.AT.is(kept)) {
            atNodes.answer(request, kept, topology.map(), frontend.get().commands());
            return;
        }
        switch (request.spec().name()) {
            case "shutdown" -> shutdown(request, kept);
            case "config|get" -> answer(request, own.get(request, kept, args -> one(request, args)));
            case "config|set" -> answer(request, own.set(kept, args -> configSet(request, args)));
            case "config|rewrite" -> answer(request, own.rewrite(() -> all(request, kept)));
            case "bgsave", "save", "bgrewriteaof", "slowlog|reset" -> answer(request, all(request, kept));
            case String name when NodeReplies.merges(name) -> answer(request, merged(request, kept));
            // A leader knows the offsets of its followers.
            case "role", "info" -> answer(request, ofLeader(request, kept));
            case "config|resetstat" -> {
                frontend.get().stats().reset();
                answer(request, one(request, kept));
            }
            case String name
            when InternalCommand.CONFIG.is(name) && kept.is(2, "LOCAL") ->
                error(request, "ERR a proxy is not a node: use BALSA AT <node> CONFIG SET");
            case "sync", "psync", "replconf" -> tunnels.submit(request, kept);
            default -> {
                if (request.spec().mayWait(kept)) {
                    await(request, kept);
                } else {
                    answer(request, one(request, kept));
                }
            }
        }
    }

    /**
     * One node replicates the settings of the cluster. The others, such as {@code loglevel}, are set on each node, as
     * all settings are while the upgrade from an older release is not finalized.
     */
    private CompletableFuture<byte[]> configSet(Request request, Args args) {
        List<byte[]> words = RequestBytes.words(args);
        return one(request, InternalCommand.CONFIG.args("SHARED", words.subList(2, words.size())))
                .thenCompose(reply -> OneServer.cannotReplicate(reply) || reply[0] == ':'
                        ? all(request, args)
                        : CompletableFuture.completedFuture(reply));
    }

    /** Sends a command that may block, such as WAIT, on a link of its own. */
    private void await(Request request, Args args) {
        List<String> nodes = new ArrayList<>(topology.addresses());
        Collections.rotate(nodes, -preferred);
        await(request, args, nodes.iterator());
    }

    /** The command changes nothing, so it is retried at the next node after any failure. */
    private void await(Request request, Args args, Iterator<String> nodes) {
        if (!nodes.hasNext() || request.unblocked() != null) {
            error(request, DOWN);
            return;
        }
        Request call = InternalRequest.intercepting(request, response -> {
            waiting.remove(request);
            if (response instanceof Response.Reply) {
                response.sendTo(request);
            } else {
                await(request, args, nodes);
            }
        });
        waiting.put(request, call);
        topology.upstreams().wait(nodes.next(), call, args);
    }

    @Override
    public boolean unblock(Request request) {
        Request call = waiting.get(request);
        if (call != null) {
            topology.upstreams().unblock(call);
        }
        return call != null;
    }

    private void shutdown(Request request, Args args) {
        if (args.count() > 1 && args.is(args.count() - 1, "ABORT")) {
            error(request, "ERR No shutdown in progress.");
            return;
        }
        // As with Redis there is no reply: the connection ends with the process.
        shutdown.run();
    }

    private static void answer(Request request, CompletableFuture<byte[]> reply) {
        var _ = reply.whenComplete((bytes, failure) -> {
            if (failure == null) {
                request.reply(bytes, 0, bytes.length);
            } else {
                error(request, "ERR " + failure.getMessage());
            }
        });
    }

    /** Returns the reply of any reachable node. */
    private CompletableFuture<byte[]> one(Request request, Args args) {
        CompletableFuture<byte[]> reply = new CompletableFuture<>();
        toOne(request, args, topology.addresses(), 0, reply);
        return reply;
    }

    /** Returns the reply of the leader of slot 0, falling back to any node. */
    private CompletableFuture<byte[]> ofLeader(Request request, Args args) {
        String leader = topology.leaderAddress(topology.slots().groupOf(0));
        return leader.isEmpty()
                ? one(request, args)
                : command(request, leader, args).exceptionallyCompose(_ -> one(request, args));
    }

    /** Merges the replies of all reachable nodes. */
    private CompletableFuture<byte[]> merged(Request request, Args args) {
        List<CompletableFuture<byte[]>> answers = topology.addresses().stream()
                .map(node -> command(request, node, args).exceptionally(_ -> ReplyBytes.error(DOWN)))
                .toList();
        return CompletableFuture.allOf(answers.toArray(CompletableFuture<?>[]::new))
                .thenCompose(_ -> {
                    List<byte[]> logs = answers.stream()
                            .map(CompletableFuture::join)
                            .filter(log -> log[0] != '-')
                            .toList();
                    return logs.isEmpty()
                            ? one(request, args)
                            : CompletableFuture.completedFuture(
                                    NodeReplies.merge(request.spec().name(), args, request.protocol(), logs));
                });
    }

    private void toOne(Request request, Args args, List<String> nodes, int tried, CompletableFuture<byte[]> reply) {
        if (tried == nodes.size()) {
            reply.complete(ReplyBytes.error(DOWN));
            return;
        }
        int node = (preferred + tried) % nodes.size();
        var _ = command(request, nodes.get(node), args).whenComplete((bytes, failure) -> {
            if (failure == null) {
                preferred = node;
                reply.complete(bytes);
            } else {
                toOne(request, args, nodes, tried + 1, reply);
            }
        });
    }

    private CompletableFuture<byte[]> command(Request request, String node, Args args) {
        // INFO reports the eviction policy of the selected database.
        return request.database() != 0 && args.is(0, "INFO")
                ? topology.upstreams().command(request, node, args)
                : topology.upstreams().command(request.loop(), node, args, request.protocol());
    }

    /** Sends the command to all nodes. Returns the first error, or else the first node's reply. */
    private CompletableFuture<byte[]> all(Request request, Args args) {
        List<String> nodes = topology.addresses();
        List<CompletableFuture<byte[]>> answers =
                nodes.stream().map(node -> command(request, node, args)).toList();
        return CompletableFuture.allOf(answers.toArray(CompletableFuture<?>[]::new))
                .handle((_, _) -> {
                    byte[] first = {};
                    for (int i = 0; i < answers.size(); i++) {
                        if (answers.get(i).isCompletedExceptionally()) {
                            return ReplyBytes.error("ERR node " + nodes.get(i)
                                    + " did not answer; other nodes may have executed the command");
                        }
                        byte[] bytes = answers.get(i).join();
                        if (bytes[0] == '-') {
                            return bytes;
                        }
                        first = first.length == 0 ? bytes : first;
                    }
                    return first;
                });
    }

    private static void error(Request request, String line) {
        byte[] reply = ReplyBytes.error(line);
        request.reply(reply, 0, reply.length);
    }
}
