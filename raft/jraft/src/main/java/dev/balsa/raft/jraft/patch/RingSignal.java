package dev.balsa.raft.jraft.patch;

import com.lmax.disruptor.AlertException;
import com.lmax.disruptor.RingBuffer;
import com.lmax.disruptor.Sequence;
import com.lmax.disruptor.SequenceBarrier;
import com.lmax.disruptor.TimeoutException;
import com.lmax.disruptor.WaitStrategy;
import java.util.function.BooleanSupplier;

/**
 * Wakes JRaft's thread for a published event, unless the publishing thread takes care of it. JRaft's thread is always
 * woken when the ring is half full, because slots are freed only when it has passed them. Thread-safe.
 */
final class RingSignal implements WaitStrategy {
    private final RingBuffer<?> ring;
    private final WaitStrategy thread;
    private final BooleanSupplier seenTo;

    /**
     * @param thread the wait strategy of JRaft's thread
     * @param seenTo called on the publishing thread after each event; true if JRaft's thread need not be woken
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

    /** Wakes JRaft's thread for events that {@code seenTo} claimed but that were not handled. */
    void wake() {
        thread.signalAllWhenBlocking();
    }

    @Override
    public long waitFor(long sequence, Sequence cursor, Sequence dependent, SequenceBarrier barrier)
            throws AlertException, InterruptedException, TimeoutException {
        return thread.waitFor(sequence, cursor, dependent, barrier);
    }
}
