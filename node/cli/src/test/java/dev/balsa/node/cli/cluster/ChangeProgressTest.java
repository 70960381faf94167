package dev.balsa.node.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** The progress lines of {@code --wait}. */
class ChangeProgressTest {
    private final List<String> lines = new ArrayList<>();
    private final AtomicLong seconds = new AtomicLong();
    private final ChangeProgress progress =
            new ChangeProgress(lines::add, () -> TimeUnit.SECONDS.toNanos(seconds.getAndAdd(100)));

    @Test
    void a_line_has_percent_bytes_and_time_left() {
        progress.update("copying", 2, 4L << 30);
        progress.update("copying", 2, 4L << 30);
        progress.update("copying", 2, 3L << 30);
        progress.update("copying", 1, 1L << 30);
        progress.update("finishing", 1, 0);

        assertThat(lines)
                .containsExactly(
                        "0%, 0B of 4.0GB, time left unknown: copying",
                        "25%, 1.0GB of 4.0GB, about 5 min left: copying",
                        "75%, 3.0GB of 4.0GB, about 67 s left: copying",
                        "99%, 4.0GB of 4.0GB, about 1 s left: finishing");
    }

    @Test
    void a_change_without_data_is_measured_in_steps() {
        progress.update("removing", 4, 0);
        progress.update("removing", 1, 0);

        assertThat(lines.getLast()).startsWith("75%, 0B of 0B");
    }
}
