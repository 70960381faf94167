package dev.balsa.node;

import dev.balsa.node.metrics.NodeState;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The life cycle of a node, which {@link NodeBuilder} assembles. Any thread may call {@link #stop}. */
public final class Node implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Node.class);
    /** The part of the shutdown timeout that is reserved for closing the services. */
    private static final int CLOSING_MILLIS = 1_500;

    private final Deque<Runnable> closers = new ArrayDeque<>();
    private final List<Runnable> stopListeners = new CopyOnWriteArrayList<>();
    private final CompletableFuture<GracefulShutdown> shutdown = new CompletableFuture<>();
    private final CompletableFuture<NodeState> state = new CompletableFuture<>();
    private final CompletableFuture<Integer> stopped = new CompletableFuture<>();
    private final AtomicBoolean leaving = new AtomicBoolean();
    private final LongSupplier stopSeconds;
    private volatile String joins = "";
    private volatile boolean restarts;

    Node(LongSupplier stopSeconds) {
        this.stopSeconds = stopSeconds;
    }

    /** Registers a service. Services are closed in the reverse order of their registration. */
    void onClose(Runnable closer) {
        closers.push(closer);
    }

    /** Registers a listener that runs as soon as the node is asked to stop. */
    void onStop(Runnable listener) {
        stopListeners.add(listener);
    }

    /** Enables graceful shutdown, which needs the whole node. */
    void serving(NodeState view, GracefulShutdown graceful) {
        state.complete(view);
        shutdown.complete(graceful);
    }

    public NodeState state() {
        return state.resultNow();
    }

    /** Waits until the node is asked to stop, and returns the exit status of the process. */
    int awaitStop() {
        return stopped.join();
    }

    public boolean isStopped() {
        return stopped.isDone();
    }

    /** @param now true to stop without transferring leadership first */
    void stop(boolean now) {
        stopListeners.forEach(Runnable::run);
        long millis = stopMillis() - CLOSING_MILLIS;
        if (now || millis <= 0) {
            stopped.complete(0);
        } else if (leaving.compareAndSet(false, true)) {
            Thread.ofPlatform().daemon().name("balsa-leaving").start(() -> leave(millis));
        }
    }

    private void leave(long millis) {
        try {
            shutdown.join().run(millis);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            stopped.complete(0);
        }
    }

    /** Stops the node, so that the process can start it again as a member of the cluster at this address. */
    void stopToJoin(String address) {
        joins = address;
        stop(false);
    }

    /** Stops the node, so that the process can start it again with the same data. */
    void restart() {
        restarts = true;
        stop(true);
    }

    /** Like {@link #stopToJoin}, but a node that has received data by the time it has stopped only restarts. */
    void restartToJoin(String address) {
        restarts = true;
        stopToJoin(address);
    }

    public boolean restarts() {
        return restarts;
    }

    /** Returns the address that {@link #stopToJoin} was given, or an empty string. */
    String joins() {
        return joins;
    }

    long stopMillis() {
        return TimeUnit.SECONDS.toMillis(stopSeconds.getAsLong());
    }

    /** Ends the process immediately because a replica cannot continue. Its supervisor restarts it. */
    void fail(Throwable cause) {
        LOG.error("stopping this node after a fatal error", cause);
        stopped.complete(1);
    }

    @Override
    public void close() {
        closers.forEach(Runnable::run);
    }
}
