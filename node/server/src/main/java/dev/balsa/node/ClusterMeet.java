package dev.balsa.node;

import dev.balsa.node.admin.AdminCall;
import dev.balsa.node.client.ThreadScheduler;
import dev.balsa.node.replica.Replica;
import dev.balsa.node.replica.ReplicaRegistry;
import dev.balsa.node.state.ReplicaState;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.internal.InternalCommand;
import dev.balsa.proto.resp.Args;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Consumer;

/**
 * Implements CLUSTER MEET, which redis-cli uses to add a node: an empty standalone server joins the cluster at the
 * given address. To do so, the node shuts down and restarts within the same process. Thread-safe.
 *
 * @param ask sends a command to a cluster address
 * @param join stops this node and makes it join the cluster at that address
 */
record ClusterMeet(
        NodeView node,
        ReplicaRegistry groups,
        BiFunction<String, Args, CompletableFuture<byte[]>> ask,
        Consumer<String> join) {
    private static final int TIMEOUT_MILLIS = 5_000;

    // CLUSTER MEET host port [bus-port]
    void run(AdminCall call) {
        Long port = call.number(3, "Invalid base port specified: " + call.args().cText(3));
        if (port == null) {
            return;
        }
        String address = call.args().text(2) + ":" + port;
        if (call.lacksCluster(node)) {
            return;
        }
        if (node.map().nodes().stream().anyMatch(each -> each.clusterAddress().equals(address))) {
            call.reply().ok();
        } else {
            call.answerFrom(reply -> {
                meet(address);
                reply.ok();
            });
        }
    }

    private void meet(String address) throws IOException, InterruptedException {
        requireEmpty(node.map().nodes().size() == 1 && node.config().members().isEmpty());
        byte[] map = get(ask.apply(address, InternalCommand.MAP.args()));
        if (map[0] != '$') {
            throw new IOException("cannot join a cluster at " + address + " ("
                    + new String(map, StandardCharsets.ISO_8859_1).strip() + "): the address must be a node's"
                    + " cluster-port");
        }
        boolean joins = false;
        try {
            for (Replica group : groups) {
                // Writes that are unanswered at this point are never answered, so no acknowledged write is lost.
                get(group.pauseWrites());
                requireEmpty(get(group.between(ClusterMeet::isEmpty)));
            }
            joins = true;
            join.accept(address);
        } finally {
            if (!joins) {
                groups.forEach(Replica::resumeWrites);
            }
        }
    }

    private static boolean isEmpty(ReplicaState state) {
        for (int i = 0; i < state.keyspace().databases(); i++) {
            if (state.keyspace().database(i).size() > 0) {
                return false;
            }
        }
        return true;
    }

    private void requireEmpty(boolean is) {
        if (!is) {
            ClusterMap.Node self = node.map().node(node.nodeId());
            throw new IllegalStateException("this node has data or is already in a cluster. Send CLUSTER MEET to the"
                    + " new node, or start the new node in an empty directory with: balsa node --join "
                    + (self == null ? "HOST:PORT" : self.clusterAddress()));
        }
    }

    private static <T> T get(CompletableFuture<T> answer) throws IOException, InterruptedException {
        return ThreadScheduler.VIRTUAL.await(answer, TIMEOUT_MILLIS);
    }
}
