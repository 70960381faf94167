package dev.balsa.proxy.upstream;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.command.CommandEntry;
import dev.balsa.proto.command.CommandIndex;
import dev.balsa.proto.internal.GroupEnvelope;
import dev.balsa.proto.internal.InternalCommand;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespWriter;
import dev.balsa.proxy.backend.Request;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * {@code BALSA AT <node | *> <command...>}: what nodes say of themselves, from any process of the cluster, over the
 * links that are there. Whoever serves the client has looked whether he may run both commands. What many people look at
 * again and again is asked once for all who want to know within a second. Thread-safe.
 */
public final class AtNodes {
    private static final String ALL = "*";
    private static final int SHARED_MILLIS = 1_000;
    /** Whoever looks at a cluster must not wait for the node that is the reason to look. */
    private static final int ANSWER_MILLIS = 2_500;

    private final Upstreams upstreams;
    private final SharedReplies shared =
            new SharedReplies(CompletableFuture.delayedExecutor(SHARED_MILLIS, TimeUnit.MILLISECONDS));

    public AtNodes(Upstreams upstreams) {
        this.upstreams = upstreams;
    }

    /**
     * Answers a request, from any thread.
     *
     * @param args stay as they are
     * @param map says which nodes there are
     */
    public void answer(Request request, Args args, ClusterMap map, CommandIndex commands) {
        Args inner = GroupEnvelope.inner(args);
        String wanted = args.text(2);
        List<ClusterMap.Node> nodes = map.nodes().stream().filter(node -> isMeant(node, wanted)).toList();
        CommandEntry entry = commands.find(inner);
        String problem = problem(entry, nodes, wanted);
        if (!problem.isEmpty()) {
            reply(request, error(problem));
        } else if (wanted.equals(ALL) && entry != null && isPolled(entry.name())) {
            String words = new String(inner.array(), inner.start(), inner.end() - inner.start(), ISO_8859_1);
            var _ = shared.get(request.protocol() + words, () -> ask(request, inner, nodes, true))
                    .thenAccept(said -> reply(request, said));
        } else {
            var _ = ask(request, inner, nodes, wanted.equals(ALL)).thenAccept(said -> reply(request, said));
        }
    }

    private CompletableFuture<byte[]> ask(Request request, Args inner, List<ClusterMap.Node> nodes, boolean all) {
        List<CompletableFuture<byte[]>> answers = new ArrayList<>();
        for (ClusterMap.Node node : nodes) {
            String late = "ERR " + address(node) + " has not answered for " + ANSWER_MILLIS + " ms";
            answers.add(upstreams.command(request.loop(), node.clusterAddress(), inner, request.protocol())
                    .completeOnTimeout(error(late), ANSWER_MILLIS, TimeUnit.MILLISECONDS)
                    .exceptionally(_ -> error("ERR " + address(node) + " cannot be reached")));
        }
        return CompletableFuture.allOf(answers.toArray(CompletableFuture<?>[]::new)).thenApply(_ ->
                all ? all(request.protocol(), nodes, answers) : answers.getFirst().join());
    }

    private static boolean isMeant(ClusterMap.Node node, String wanted) {
        return wanted.equals(ALL) || wanted.equals(node.id()) || wanted.equals(address(node));
    }

    private static String address(ClusterMap.Node node) {
        return node.host() + ":" + node.port();
    }

    private static String problem(@Nullable CommandEntry entry, List<ClusterMap.Node> nodes, String wanted) {
        if (entry == null || !isAboutNode(entry.name())) {
            return "ERR BALSA AT is for what a node says of itself, like INFO, SLOWLOG GET or CLIENT LIST";
        }
        if (nodes.isEmpty()) {
            return "ERR no node is '" + (wanted.length() > 128 ? wanted.substring(0, 128) : wanted)
                    + "': name one by its id or address, or * for all";
        }
        return nodes.stream().allMatch(node -> node.clusterPort() != 0) ? ""
                : "ERR this server is alone: leave BALSA AT out";
    }

    private static boolean isAboutNode(String name) {
        return switch (name) {
            case "info", "role", "time", "lastsave", "bgsave", "client|list", "client|kill", "acl|log", "config|get",
                    "memory|stats", "memory|doctor",
                    "slowlog|get", "slowlog|len", "slowlog|reset", "latency|doctor", "latency|histogram",
                    "latency|history", "latency|latest", "latency|reset" ->
                true;
            default -> isPolled(name) || InternalCommand.BACKUP.is(name) || InternalCommand.DIGEST.is(name);
        };
    }

    /** What consoles, {@code balsa top} and {@code balsa status --watch} ask for again and again. */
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

    private static byte[] error(String line) {
        RespWriter out = new RespWriter(128);
        out.error(line);
        return out.copy();
    }

    private static void reply(Request request, byte[] bytes) {
        request.reply(bytes, 0, bytes.length);
    }
}
