package dev.balsa.raft.jraft.patch;

import com.lmax.disruptor.AlertException;
import com.lmax.disruptor.RingBuffer;
import com.lmax.disruptor.Sequence;
import com.lmax.disruptor.SequenceBarrier;
import com.lmax.disruptor.TimeoutException;
import com.lmax.disruptor.WaitStrategy;
import java.util.function.BooleanSupplier;

/**
 * Wakes JRaft's thread for what was put into its ring, unless the thread that put it there sees to it. JRaft's is woken
 * all the same when the ring is half full: room comes back only when it has passed. Thread-safe.
 */
final class RingSignal implements WaitStrategy {
    private final RingBuffer<?> ring;
    private final WaitStrategy thread;
    private final BooleanSupplier seenTo;

    /**
     * @param thread how JRaft's thread waits and is woken
     * @param seenTo asked after each event, on the thread that published it: whether JRaft's need not come
     */
    RingSignal(RingBuffer<?> ring, WaitStrategy thread, BooleanSupplier seenTo) {
        this.ring = ring;
        this.thread = thread;
        this.seenTo = seenTo;
    }

    @Override
    public void signalAllWhenBlocking() {
        if (!seenTo.getAsBoolean() || ring.remainingCapacity() < ring.getBufferSize() / 2) {
            thread.signalAllWhenBlocking();
        }
    }

    /** Wakes JRaft's thread: what {@code seenTo} had taken upon itself is left to it after all. */
    void wake() {
        thread.signalAllWhenBlocking();
    }

    @Override
    public long waitFor(long sequence, Sequence cursor, Sequence dependent, SequenceBarrier barrier)
            throws AlertException, InterruptedException, TimeoutException {
        return thread.waitFor(sequence, cursor, dependent, barrier);
    }
}
