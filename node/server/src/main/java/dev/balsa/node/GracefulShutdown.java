package dev.balsa.node;

import dev.balsa.node.replica.ReplicaRegistry;
import dev.balsa.proxy.connection.Listeners;
import dev.balsa.proxy.frontend.ClientRegistry;
import dev.balsa.proxy.frontend.Frontend;
import dev.balsa.proxy.pubsub.Broker;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Stops a node without errors for the clients of other nodes. The node first transfers its leaderships, and then closes
 * each connection between two replies. Steps that do not fit into the timeout are skipped. The caller is blocked.
 */
final class GracefulShutdown {
    private static final int PAUSE_MILLIS = 50;
    /** The timeout of one leadership transfer, so that an unresponsive member cannot use up the whole time. */
    private static final int ATTEMPT_MILLIS = 3_000;

    /** A client that does not read its last replies must not delay a restart. */
    private static final int FAREWELL_MILLIS = 2_000;

    private final ReplicaRegistry groups;
    private final Supplier<CompletableFuture<Boolean>> handOver;
    private final ClientRegistry clients;
    private final Broker broker;
    private final Listeners listeners;
    private long deadlineNanos;

    /** @param handOver makes one attempt to transfer all of this node's leaderships */
    GracefulShutdown(
            ReplicaRegistry groups,
            Supplier<CompletableFuture<Boolean>> handOver,
            Frontend frontend,
            Listeners listeners) {
        this.groups = groups;
        this.handOver = handOver;
        this.clients = frontend.clients();
        this.broker = frontend.broker();
        this.listeners = listeners;
    }

    void run(long millis) throws InterruptedException {
        deadlineNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
        broker.leave();
        while (leftMillis() > 0 && hasSuccessor()) {
            try {
                long timeout = Math.min(leftMillis(), ATTEMPT_MILLIS);
                var _ = handOver.get()
                        .completeOnTimeout(false, timeout, TimeUnit.MILLISECONDS)
                        .join();
            } catch (CompletionException e) {
                // Retried, like a rejected transfer.
            }
            if (hasSuccessor()) {
                Thread.sleep(PAUSE_MILLIS);
            }
        }
        // Another process takes a refused link as the end of this node's messages, so the cluster port closes last.
        listeners.closeClientPorts();
        long end = Math.min(leftMillis(), FAREWELL_MILLIS);
        for (long waited = 0; clients.count() > broker.peers().size() && waited < end; waited += PAUSE_MILLIS) {
            clients.takeLeave();
            Thread.sleep(PAUSE_MILLIS);
        }
        boolean linked = !broker.peers().isEmpty();
        broker.stop();
        listeners.close();
        if (linked) {
            Thread.sleep(PAUSE_MILLIS);
        }
    }

    /** Returns whether this node leads a group that another member could lead. */
    private boolean hasSuccessor() {
        return groups.stream()
                .anyMatch(group -> group.isLeader()
                        && group.raft().status().followers().stream().anyMatch(follower -> follower.alive()));
    }

    private long leftMillis() {
        return TimeUnit.NANOSECONDS.toMillis(deadlineNanos - System.nanoTime());
    }
}
