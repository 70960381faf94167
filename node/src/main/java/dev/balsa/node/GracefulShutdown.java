package dev.balsa.node;

import dev.balsa.node.replica.HostedGroup;
import dev.balsa.proxy.frontend.ClientRegistry;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * How a node leaves so that nobody at another one notices: first others lead its groups, then the fronts that have
 * sent it requests have heard so and send no more, and every connection ends between two replies. All of it within a
 * time; what is not done by then is left undone. Used by one thread, which it blocks.
 */
final class GracefulShutdown {
    private static final int PAUSE_MILLIS = 50;
    /** What one attempt to hand over takes at most: a member that does not answer must not take all the time. */
    private static final int ATTEMPT_MILLIS = 3_000;

    /** Who does not take his last replies must not hold up a restart. */
    private static final int FAREWELL_MILLIS = 2_000;

    private final List<HostedGroup> groups;
    private final Supplier<CompletableFuture<Boolean>> handOver;
    private final ClientRegistry clients;
    private final Runnable closePorts;
    private final long deadlineNanos;

    /**
     * @param handOver makes one attempt to have others lead everything that is led here
     * @param closePorts has nobody connect any more
     */
    GracefulShutdown(List<HostedGroup> groups, Supplier<CompletableFuture<Boolean>> handOver, ClientRegistry clients,
            Runnable closePorts, long millis) {
        this.groups = groups;
        this.handOver = handOver;
        this.clients = clients;
        this.closePorts = closePorts;
        this.deadlineNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
    }

    void run() throws InterruptedException {
        while (leftMillis() > 0 && hasSuccessor()) {
            try {
                long timeout = Math.min(leftMillis(), ATTEMPT_MILLIS);
                var _ = handOver.get().completeOnTimeout(false, timeout, TimeUnit.MILLISECONDS).join();
            } catch (CompletionException e) {
                // As one that was not taken: it is tried again.
            }
            if (hasSuccessor()) {
                Thread.sleep(PAUSE_MILLIS);
            }
        }
        closePorts.run();
        long end = Math.min(leftMillis(), FAREWELL_MILLIS);
        for (long waited = 0; clients.count() > 0 && waited < end; waited += PAUSE_MILLIS) {
            clients.takeLeave();
            Thread.sleep(PAUSE_MILLIS);
        }
    }

    /** Whether a group is led here that another member could lead. */
    private boolean hasSuccessor() {
        return groups.stream().anyMatch(group -> group.raft().leadership().isLeader()
                && group.raft().status().followers().stream().anyMatch(follower -> follower.alive()));
    }

    private long leftMillis() {
        return TimeUnit.NANOSECONDS.toMillis(deadlineNanos - System.nanoTime());
    }
}
