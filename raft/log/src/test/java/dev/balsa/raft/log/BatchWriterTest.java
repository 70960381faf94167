package dev.balsa.raft.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class BatchWriterTest {
    private static final SegmentLogConfig CONFIG = SegmentLogConfig.defaults().withSegmentBytes(2 << 20);

    private final MemoryDisk disk = new MemoryDisk(new Random(1));

    @Test
    void space_is_allocated_ahead_of_small_batches_only() throws IOException {
        try (SegmentLog log = SegmentLog.open(disk, CONFIG, LogListener.NONE, new Random(1)::nextLong)) {
            log.append(TestBatch.of(log.nextIndex(), 1, 1, 100));
            assertThat(allocatedBy(log, 100)).isZero();
            allocatedBy(log, 300_000);
            assertThat(allocatedBy(log, 100_000)).isBetween(100_000L, 101_000L);
            assertThat(allocatedBy(log, 100)).isGreaterThan(100_000L);
            assertThat(allocatedBy(log, 100)).isZero();
        }
    }

    private long allocatedBy(SegmentLog log, int bytes) throws IOException {
        long before = disk.allocatedBytes();
        log.append(TestBatch.of(log.nextIndex(), 1, 1, bytes));
        return disk.allocatedBytes() - before;
    }
}
