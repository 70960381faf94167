package dev.balsa.raft.jraft;

import com.alipay.sofa.jraft.util.NamedThreadFactory;
import com.alipay.sofa.jraft.util.ThreadPoolsFactory;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The threads on which JRaft runs the closures of a group.
 *
 * <p>JRaft's shared default pool has a synchronous queue that rejects tasks when all threads are busy, and a rejection
 * can propagate from the middle of an append or a step-down. Each group therefore gets a fixed pool with an unbounded
 * queue, so submission never fails. The proposals and reads in flight bound the queue's length.
 *
 * <p>JRaft keeps the pools in a static map by group name and cannot remove one. A pool is therefore registered once for
 * the life of the process and is reference-counted: its threads exit when the last replica of that name has closed.
 *
 * <p>Thread-safe by its monitor.
 */
final class GroupThreads {
    private static final Logger LOG = LoggerFactory.getLogger(GroupThreads.class);

    /** One thread may copy a snapshot and one may wait for a shutdown; two remain for closures. */
    private static final int THREADS = 4;

    private static final long IDLE_SECONDS = 30;
    private static final Map<String, GroupThreads> POOLS = new HashMap<>();

    private final ThreadPoolExecutor pool;
    private int users;

    private GroupThreads(String group) {
        pool = new Pool("raft-" + group + "-");
        pool.allowCoreThreadTimeOut(true);
        ThreadPoolsFactory.registerThreadPool(group, pool);
    }

    /**
     * Runs {@code append}, and runs inline the tasks that JRaft submits to a group's pool meanwhile.
     *
     * <p>This saves the leader two thread handoffs per entry. After appending an entry, JRaft wakes each follower's
     * replicator through the pool, only to build a request and pass it to the transport. Here the caller does that
     * itself. It holds the node's lock, under which JRaft also takes replicator locks elsewhere. Tasks submitted from
     * within an inlined task go to the pool as usual, because JRaft may submit them under the replicator's lock, which
     * is not reentrant.
     */
    static void atOnce(Runnable append) {
        Pool.AT_ONCE.set(true);
        try {
            append.run();
        } finally {
            Pool.AT_ONCE.set(false);
        }
    }

    private static final class Pool extends ThreadPoolExecutor {
        private static final ThreadLocal<Boolean> AT_ONCE = ThreadLocal.withInitial(() -> false);

        Pool(String name) {
            super(
                    THREADS,
                    THREADS,
                    IDLE_SECONDS,
                    TimeUnit.SECONDS,
                    new LinkedBlockingQueue<>(),
                    new NamedThreadFactory(name, true));
        }

        @Override
        public void execute(Runnable task) {
            if (!AT_ONCE.get()) {
                super.execute(task);
                return;
            }
            AT_ONCE.set(false);
            try {
                task.run();
            } catch (RuntimeException e) {
                LOG.error("JRaft task failed", e);
            } finally {
                AT_ONCE.set(true);
            }
        }
    }

    static void open(String group) {
        synchronized (POOLS) {
            GroupThreads threads = POOLS.computeIfAbsent(group, GroupThreads::new);
            if (threads.users++ == 0) {
                threads.pool.setKeepAliveTime(IDLE_SECONDS, TimeUnit.SECONDS);
            }
        }
    }

    static void close(String group) {
        synchronized (POOLS) {
            GroupThreads threads = POOLS.get(group);
            if (threads != null && --threads.users == 0) {
                threads.pool.setKeepAliveTime(1, TimeUnit.MILLISECONDS);
            }
        }
    }
}
