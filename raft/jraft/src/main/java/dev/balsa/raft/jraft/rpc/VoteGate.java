package dev.balsa.raft.jraft.rpc;

import dev.balsa.raft.jraft.timing.ElectionTiming;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Executor;

/**
 * Takes a leader's requests off the event loop while they would wait for a write of the vote file, and keeps their
 * order. JRaft holds the node's lock during that write. With a slow disk, the loop would be silent for seconds, and the
 * other groups would lose their leaders. Thread-safe.
 */
final class VoteGate {
    private final ElectionTiming timing;
    private final Executor lane;
    private final Queue<Runnable> waiting = new ArrayDeque<>();
    private volatile boolean draining;

    VoteGate(ElectionTiming timing, Executor lane) {
        this.timing = timing;
        this.lane = lane;
    }

    /** Returns whether the caller may handle a request of this term itself. */
    boolean isOpen(long term) {
        return !draining && !timing.waitsForVote(term);
    }

    /** Runs a task, which must not throw, after the earlier ones. The leader's window of requests bounds the queue. */
    synchronized void defer(Runnable request) {
        if (!draining) {
            lane.execute(this::drain);
            draining = true;
        }
        waiting.add(request);
    }

    private void drain() {
        while (true) {
            Runnable next;
            synchronized (this) {
                next = waiting.poll();
                if (next == null) {
                    draining = false;
                    return;
                }
            }
            next.run();
        }
    }
}
