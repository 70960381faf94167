package dev.balsa.raft.jraft.rpc;

import java.util.concurrent.atomic.LongAdder;

/** Counters of one process's transport, since it was opened. Thread-safe. */
public final class RpcStats {
    final LongAdder requests = new LongAdder();
    final LongAdder handled = new LongAdder();
    final LongAdder refused = new LongAdder();
    final LongAdder timeouts = new LongAdder();
    final LongAdder connects = new LongAdder();

    RpcStats() {}

    /** Requests of peers that were handled here. */
    public long requestsHandled() {
        return handled.sum();
    }

    /** Requests that failed immediately because too many requests or bytes were outstanding. */
    public long requestsRefused() {
        return refused.sum();
    }

    public long requestsTimedOut() {
        return timeouts.sum();
    }

    public long connectionsMade() {
        return connects.sum();
    }
}
