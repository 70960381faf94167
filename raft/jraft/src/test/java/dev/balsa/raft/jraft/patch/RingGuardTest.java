package dev.balsa.raft.jraft.patch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.storage.LogManager;
import com.lmax.disruptor.RingBuffer;
import com.lmax.disruptor.Sequence;
import com.lmax.disruptor.SequenceBarrier;
import com.lmax.disruptor.WaitStrategy;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

class RingGuardTest {
    private static final int SIZE = 8;

    private final RingBuffer<AtomicInteger> ring = RingBuffer.createMultiProducer(AtomicInteger::new, SIZE);
    private final List<String> handled = new ArrayList<>();
    private final RingGuard guard = new RingGuard(
            ring,
            (event, sequence, endOfBatch) -> handled.add(event + (endOfBatch ? "." : "")),
            event -> null,
            thrown -> {});

    private void publish(int value) {
        ring.publishEvent((event, sequence) -> event.set(value));
    }

    @Test
    void an_exception_in_a_jraft_thread_is_reported_and_ends_the_waits() {
        var ended = new AtomicReference<Status>();
        var reported = new AtomicReference<Throwable>();
        var waiting = new LogManager.StableClosure(null) {
            @Override
            public void run(Status status) {
                ended.set(status);
            }
        };
        var failure = new IllegalStateException("no last entry");
        var guard = new RingGuard(
                ring,
                (event, sequence, endOfBatch) -> {
                    throw failure;
                },
                event -> event,
                reported::set);
        assertThatThrownBy(() -> guard.onEvent(waiting, 1, true)).isSameAs(failure);
        assertThat(ended.get().isOk()).isFalse();
        assertThat(reported.get()).isSameAs(failure);
    }

    @Test
    void a_thread_of_jraft_stands_still_only_while_it_is_with_one_event() throws Exception {
        var looks = new ArrayList<Integer>();
        var guards = new ArrayList<RingGuard>();
        guards.add(new RingGuard(
                ring,
                (event, sequence, endOfBatch) -> {
                    for (int i = 0; i < 3; i++) {
                        looks.add(guards.getFirst().stuck());
                    }
                },
                event -> null,
                thrown -> {}));
        RingGuard guard = guards.getFirst();
        guard.onEvent("a", 1, false);
        guard.onEvent("b", 2, true);
        assertThat(looks).as("the first look at an event proves nothing").containsExactly(0, 1, 2, 0, 1, 2);
        assertThat(guard.stuck()).isZero();
        assertThat(guard.stuck()).isZero();
    }

    @Test
    void jrafts_thread_skips_events_that_another_thread_has_handled() throws Exception {
        publish(10);
        guard.onEvent(ring.get(0), 0, true);
        publish(11);
        publish(12);
        assertThat(guard.help(event -> true)).isTrue();
        publish(13);
        for (long sequence = 1; sequence <= 3; sequence++) {
            guard.onEvent(ring.get(sequence), sequence, sequence == 3);
        }
        assertThat(handled).containsExactly("10.", "11", "12.", "13.");
    }

    @Test
    void no_thread_handles_events_before_jrafts_thread_has_started() {
        publish(10);
        assertThat(guard.help(event -> true))
                .as("it may be at an event that it took before there was a guard")
                .isFalse();
        assertThat(handled).isEmpty();
    }

    @Test
    void an_event_reserved_for_jrafts_thread_holds_back_all_later_events() throws Exception {
        publish(10);
        guard.onEvent(ring.get(0), 0, true);
        publish(11);
        publish(99);
        publish(12);
        assertThat(guard.help(event -> ((AtomicInteger) event).get() != 99)).isFalse();
        assertThat(handled).containsExactly("10.", "11");
    }

    @Test
    void jrafts_thread_is_woken_for_unhandled_events_and_before_the_ring_is_full() {
        var wakes = new AtomicInteger();
        var waiting = new WaitStrategy() {
            @Override
            public long waitFor(long sequence, Sequence cursor, Sequence dependent, SequenceBarrier barrier) {
                return sequence;
            }

            @Override
            public void signalAllWhenBlocking() {
                wakes.incrementAndGet();
            }
        };
        ring.addGatingSequences(new Sequence());
        var seenTo = new AtomicBoolean();
        var signal = new RingSignal(ring, waiting, seenTo::get);
        signal.signalAllWhenBlocking();
        assertThat(wakes).hasValue(1);
        seenTo.set(true);
        for (int i = 0; i < SIZE / 2; i++) {
            publish(i);
            signal.signalAllWhenBlocking();
        }
        assertThat(wakes).hasValue(1);
        publish(SIZE);
        signal.signalAllWhenBlocking();
        assertThat(wakes).hasValue(2);
    }
}
