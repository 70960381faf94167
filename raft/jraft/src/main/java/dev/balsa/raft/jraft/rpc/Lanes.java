package dev.balsa.raft.jraft.rpc;

import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Thread pools for work that may block: elections, snapshot installations, file chunks and {@link CatchUp}. Each has
 * its own pool, so that a copy that takes minutes delays no vote. Idle threads exit. The queues of requests are
 * bounded, and excess tasks are rejected. Thread-safe.
 */
final class Lanes implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Lanes.class);
    private static final int IDLE_SECONDS = 10;

    /** The elections of this many groups can wait for a slow disk without delaying each other. */
    private static final int VOTE_THREADS = 16;

    private final ThreadPoolExecutor votes;
    private final ThreadPoolExecutor control;
    private final ThreadPoolExecutor install;
    private final ThreadPoolExecutor files;
    private final ThreadPoolExecutor catchUp;
    private final ThreadPoolExecutor catchUpHeartbeats;

    Lanes(String name, int installsMax) {
        votes = pool(name + "-votes", VOTE_THREADS, 4096);
        control = pool(name + "-control", 2, 4096);
        install = pool(name + "-install", installsMax, installsMax);
        files = pool(name + "-files", 2, 256);
        // The requests in flight bound these queues. A heartbeat's reply must not queue behind the reads of the log.
        catchUp = pool(name + "-catch-up", 1, Integer.MAX_VALUE);
        catchUpHeartbeats = pool(name + "-catch-up-heartbeats", 2, Integer.MAX_VALUE);
    }

    Executor of(MessageType.Lane lane) {
        return switch (lane) {
            case LOOP -> Runnable::run;
            case VOTES -> votes;
            case CONTROL -> control;
            case INSTALL -> install;
            case FILES -> files;
        };
    }

    /** Runs a task that may block. If the queue is full, drops the task and logs an error. */
    void runControl(Runnable task) {
        try {
            control.execute(task);
        } catch (RejectedExecutionException e) {
            if (!control.isShutdown()) {
                LOG.error("raft control lane is full, dropped a task");
            }
        }
    }

    /** Runs the callback of a reply. After {@link #close}, the caller runs it. */
    void runCatchUp(boolean heartbeat, Runnable callback) {
        try {
            (heartbeat ? catchUpHeartbeats : catchUp).execute(() -> {
                try {
                    callback.run();
                } catch (RuntimeException e) {
                    LOG.error("callback of a follower's reply failed", e);
                }
            });
        } catch (RejectedExecutionException closed) {
            callback.run();
        }
    }

    /** Rejects new tasks, interrupts running ones, and waits briefly for them. */
    @Override
    public void close() {
        // Every callback must run.
        catchUp.shutdown();
        catchUpHeartbeats.shutdown();
        for (ThreadPoolExecutor pool : new ThreadPoolExecutor[] {votes, control, install, files}) {
            pool.shutdownNow();
        }
        try {
            for (ThreadPoolExecutor pool :
                    new ThreadPoolExecutor[] {votes, control, install, files, catchUp, catchUpHeartbeats}) {
                if (!pool.awaitTermination(2, TimeUnit.SECONDS)) {
                    LOG.warn("raft lane still busy after close: {}", pool);
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static ThreadPoolExecutor pool(String name, int threads, int queued) {
        ThreadPoolExecutor pool = new ThreadPoolExecutor(
                threads, threads, IDLE_SECONDS, TimeUnit.SECONDS, new LinkedBlockingQueue<>(queued), threads(name));
        pool.allowCoreThreadTimeOut(true);
        return pool;
    }

    static ThreadFactory threads(String name) {
        AtomicInteger next = new AtomicInteger();
        return task -> {
            Thread thread = new Thread(task, name + "-" + next.getAndIncrement());
            thread.setDaemon(true);
            return thread;
        };
    }
}
