package dev.balsa.raft.jraft.patch;

import java.util.concurrent.ThreadPoolExecutor;

/**
 * The threads on which JRaft sends heartbeats and runs the closures of its transport. JRaft's own pool hands each task
 * to a different thread, so the aligned heartbeats of many groups would wake as many threads each time. Virtual threads
 * share a few carrier threads, and one that waits for a lock does not block the others. Stateless.
 */
public final class RpcThreads {
    private RpcThreads() {}

    /** Applies to the whole process. JRaft's pool is shut down, and the tasks it rejects run on virtual threads. */
    public static void useVirtualOnes() {
        try {
            var pool = (ThreadPoolExecutor) PrivateField.RPC_EXECUTOR.of(null);
            pool.setRejectedExecutionHandler(
                    (task, closed) -> Thread.ofVirtual().name("raft-rpc").start(task));
            pool.shutdown();
        } catch (ReflectiveOperationException e) {
            throw PrivateField.unsupported(e);
        }
    }
}
