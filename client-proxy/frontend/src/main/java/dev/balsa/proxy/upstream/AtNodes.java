package dev.balsa.proxy.upstream;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.command.CommandEntry;
import dev.balsa.proto.command.CommandIndex;
import dev.balsa.proto.internal.GroupEnvelope;
import dev.balsa.proto.internal.InternalCommand;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.ReplyBytes;
import dev.balsa.proto.resp.RespWriter;
import dev.balsa.proxy.backend.Request;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * {@code BALSA AT <node | *> <command...>}: runs a node-local command on any node, from any process of the cluster,
 * over the existing links. The client's frontend has already checked the permissions for both commands. Frequently
 * polled commands are executed once for all callers within a second. Thread-safe.
 */
public final class AtNodes {
    private static final String ALL = "*";
    private static final int SHARED_MILLIS = 1_000;
    /** An operator who inspects a cluster must not have to wait for the node that has the problem. */
    private static final int ANSWER_MILLIS = 2_500;

    private final Upstreams upstreams;
    private final SharedReplies shared =
            new SharedReplies(CompletableFuture.delayedExecutor(SHARED_MILLIS, TimeUnit.MILLISECONDS));

    public AtNodes(Upstreams upstreams) {
        this.upstreams = upstreams;
    }

    /**
     * Answers a request. May be called on any thread.
     *
     * @param args must not change afterwards
     * @param map lists the nodes
     */
    public void answer(Request request, Args args, ClusterMap map, CommandIndex commands) {
        Args inner = GroupEnvelope.inner(args);
        String wanted = args.text(2);
        List<ClusterMap.Node> nodes =
                map.nodes().stream().filter(node -> isMeant(node, wanted)).toList();
        CommandEntry entry = commands.find(inner);
        String problem = problem(entry, nodes, wanted);
        if (!problem.isEmpty()) {
            reply(request, ReplyBytes.error(problem));
        } else if (wanted.equals(ALL) && entry != null && isPolled(entry.name())) {
            String words = new String(inner.array(), inner.start(), inner.end() - inner.start(), ISO_8859_1);
            var _ = shared.get(request.protocol() + words, () -> ask(request, inner, nodes, true))
                    .thenAccept(answered -> reply(request, answered));
        } else {
            var _ = ask(request, inner, nodes, wanted.equals(ALL)).thenAccept(answered -> reply(request, answered));
        }
    }

    private CompletableFuture<byte[]> ask(Request request, Args inner, List<ClusterMap.Node> nodes, boolean all) {
        List<CompletableFuture<byte[]>> answers = new ArrayList<>();
        for (ClusterMap.Node node : nodes) {
            String late = "ERR " + address(node) + " did not answer within " + ANSWER_MILLIS + " ms";
            answers.add(upstreams
                    .command(request.loop(), node.clusterAddress(), inner, request.protocol())
                    .completeOnTimeout(ReplyBytes.error(late), ANSWER_MILLIS, TimeUnit.MILLISECONDS)
                    .exceptionally(_ -> ReplyBytes.error("ERR " + address(node) + " cannot be reached")));
        }
        return CompletableFuture.allOf(answers.toArray(CompletableFuture<?>[]::new))
                .thenApply(_ -> all
                        ? all(request.protocol(), nodes, answers)
                        : answers.getFirst().join());
    }

    private static boolean isMeant(ClusterMap.Node node, String wanted) {
        return wanted.equals(ALL) || wanted.equals(node.id()) || wanted.equals(address(node));
    }

    private static String address(ClusterMap.Node node) {
        return node.host() + ":" + node.port();
    }

    private static String problem(@Nullable CommandEntry entry, List<ClusterMap.Node> nodes, String wanted) {
        if (entry == null || !isAboutNode(entry.name())) {
            return "ERR BALSA AT supports only node-local commands, such as INFO, SLOWLOG GET or CLIENT LIST";
        }
        if (nodes.isEmpty()) {
            return "ERR unknown node '" + (wanted.length() > 128 ? wanted.substring(0, 128) : wanted)
                    + "': specify a node id or address, or * for all";
        }
        return nodes.stream().allMatch(node -> node.clusterPort() != 0)
                ? ""
                : "ERR this server is standalone: omit BALSA AT";
    }

    private static boolean isAboutNode(String name) {
        return switch (name) {
            case "info",
                    "role",
                    "time",
                    "lastsave",
                    "bgsave",
                    "client|list",
                    "client|kill",
                    "acl|log",
                    "cluster|slot-stats",
                    "commandlog|get",
                    "commandlog|len",
                    "commandlog|reset",
                    "hotkeys|get",
                    "config|get",
                    "config|set",
                    "config|rewrite",
                    "memory|stats",
                    "memory|doctor",
                    "slowlog|get",
                    "slowlog|len",
                    "slowlog|reset",
                    "latency|doctor",
                    "latency|histogram",
                    "latency|history",
                    "latency|latest",
                    "latency|reset" -> true;
            default -> isPolled(name) || InternalCommand.BACKUP.is(name) || InternalCommand.DIGEST.is(name);
        };
    }

    /** Returns whether consoles, {@code balsa top} or {@code balsa status --watch} poll this command. */
    private static boolean isPolled(String name) {
        return switch (InternalCommand.named(name)) {
            case BACKUPS, EVENTS, HISTORY, KEYS, SLOW, STATUS -> true;
            case null, default -> false;
        };
    }

    private static byte[] all(int protocol, List<ClusterMap.Node> nodes, List<CompletableFuture<byte[]>> answers) {
        RespWriter out = new RespWriter(1024).protocol(protocol);
        out.map(nodes.size());
        for (int i = 0; i < nodes.size(); i++) {
            byte[] answer = answers.get(i).join();
            out.bulk(nodes.get(i).id());
            out.raw(answer, 0, answer.length);
        }
        return out.copy();
    }

    private static void reply(Request request, byte[] bytes) {
        request.reply(bytes, 0, bytes.length);
    }
}
