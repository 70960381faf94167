package dev.balsa.raft.jraft.patch;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.storage.LogManager.StableClosure;
import com.lmax.disruptor.BlockingWaitStrategy;
import com.lmax.disruptor.RingBuffer;
import com.lmax.disruptor.Sequence;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The test controls both the disk's latency and the scheduling of JRaft's thread. */
class LogWriterTest {
    private final RingBuffer<AtomicReference<Object>> ring = RingBuffer.createMultiProducer(AtomicReference::new, 64);
    private final List<Long> written = new ArrayList<>();
    private long clock;
    private long diskMicros;
    private final RingGuard guard = new RingGuard(
            ring,
            (event, sequence, endOfBatch) -> {
                written.add(sequence);
                clock += TimeUnit.MICROSECONDS.toNanos(diskMicros);
            },
            LogWriterTest::closureOf,
            thrown -> {},
            () -> clock);
    private final LogWriter writer = new LogWriter(guard, LogWriterTest::closureOf, thrown -> {});
    private long next;

    private static Object closureOf(Object event) {
        return ((AtomicReference<?>) event).get();
    }

    @BeforeEach
    void jrafts_thread_has_come_by() throws Exception {
        ring.addGatingSequences(new Sequence());
        writer.signal(new RingSignal(ring, new BlockingWaitStrategy(), writer::isHere));
        append();
        jraftsThreadComes();
        written.clear();
    }

    private void append() {
        var closure = new StableClosure(new ArrayList<>(List.of(new LogEntry(EntryType.ENTRY_TYPE_DATA)))) {
            @Override
            public void run(Status status) {}
        };
        ring.publishEvent((event, sequence) -> event.set(closure));
        next++;
    }

    private void jraftsThreadComes() throws Exception {
        guard.onEvent(ring.get(next - 1), next - 1, true);
    }

    @Test
    void a_fast_disk_is_written_by_the_thread_that_proposes() {
        diskMicros = 100;
        for (int i = 0; i < 20; i++) {
            writer.write(this::append);
        }
        assertThat(written).hasSize(20);
    }

    @Test
    void a_slow_disk_is_left_to_jrafts_thread_until_it_is_fast_again() throws Exception {
        diskMicros = 10_000;
        writer.write(this::append);
        written.clear();
        writer.write(this::append);
        assertThat(written).as("one slow write was enough").isEmpty();
        diskMicros = 100;
        int timeout = 0;
        while (written.size() == timeout) {
            jraftsThreadComes();
            timeout++;
            writer.write(this::append);
        }
        assertThat(timeout).as("it was slow by a hundred times").isBetween(10, 40);
    }
}
