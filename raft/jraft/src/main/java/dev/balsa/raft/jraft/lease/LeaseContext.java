package dev.balsa.raft.jraft.lease;

import dev.balsa.raft.LeasePolicy;
import java.util.function.Consumer;

/** The clocks, the network and the Raft state that the leases of one replica depend on. Thread-safe; never blocks. */
public interface LeaseContext {
    LeasePolicy policy();

    /** Returns a monotonic clock. */
    long nanos();

    /** Returns the wall clock, which also counts the time in which the machine was suspended. */
    long wallMillis();

    void schedule(Runnable task, long delayNanos);

    /** Sends a request. {@code onGranted} runs only for a positive reply, and never on the caller's stack. */
    void send(String member, LeaseMessage request, Consumer<LeaseMessage> onGranted);

    /** Returns whether this replica is open and has persisted exactly this term. */
    boolean isTerm(long term);

    /** Returns whether this replica's log has the entry, and its state machine keeps up with the log. */
    boolean hasEntry(long index, long term);
}
