package dev.balsa.node.replica;

import java.util.concurrent.atomic.AtomicLong;

/** Counts the reads that have needed no ReadIndex round. Written by the group's loop, and read by any thread. */
public final class ReadCounts {
    private final AtomicLong leased = new AtomicLong();
    private final AtomicLong witnessed = new AtomicLong();

    void countLeased(int reads) {
        leased.setOpaque(leased.getPlain() + reads);
    }

    void countWitnessed(int reads) {
        witnessed.setOpaque(witnessed.getPlain() + reads);
    }

    public long leased() {
        return leased.get();
    }

    /** Returns the number of reads that the follower which forwarded them has confirmed. */
    public long witnessed() {
        return witnessed.get();
    }
}
