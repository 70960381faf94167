package dev.balsa.raft.jraft.patch;

import java.util.concurrent.ThreadPoolExecutor;

/**
 * The threads on which JRaft sends heartbeats and runs closures of its transport. Its own pool hands each task to
 * another thread, so the heartbeats of many groups, which leave together, woke as many threads each time. Virtual
 * threads do it on the few that there are, and one that waits for a lock keeps no other from its work. Functions.
 */
public final class RpcThreads {
    private RpcThreads() {}

    /** For the whole process. What JRaft's pool is given goes on to virtual threads, because it is closed. */
    public static void useVirtualOnes() {
        try {
            var pool = (ThreadPoolExecutor) PrivateField.RPC_EXECUTOR.of(null);
            pool.setRejectedExecutionHandler((task, closed) -> Thread.ofVirtual().name("raft-rpc").start(task));
            pool.shutdown();
        } catch (ReflectiveOperationException e) {
            throw PrivateField.unsupported(e);
        }
    }
}
