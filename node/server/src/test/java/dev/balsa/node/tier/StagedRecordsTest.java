package dev.balsa.node.tier;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.node.engine.tier.RecordId;
import dev.balsa.testkit.Integration;
import dev.balsa.testkit.ThreadStat;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@Integration
class StagedRecordsTest {
    @Test
    @EnabledOnOs(OS.LINUX)
    void a_reader_has_a_low_priority_and_its_caller_keeps_its_own() throws InterruptedException {
        int before = nice(statOfCurrentThread());
        RecordId id = new RecordId(1, 1, 100);
        CountDownLatch done = new CountDownLatch(1);
        try (StagedRecords staged = new StagedRecords(1 << 20)) {
            staged.fetch(1, id, StagedRecordsTest::statOfCurrentThread, done::countDown);
            done.await();

            assertThat(nice(Objects.requireNonNull(staged.take(1, id)))).isGreaterThanOrEqualTo(10);
        }
        assertThat(nice(statOfCurrentThread())).isEqualTo(before);
    }

    private static byte[] statOfCurrentThread() {
        try {
            return Files.readAllBytes(Path.of("/proc/thread-self/stat"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static int nice(byte[] stat) {
        return ThreadStat.nice(new String(stat, US_ASCII));
    }
}
