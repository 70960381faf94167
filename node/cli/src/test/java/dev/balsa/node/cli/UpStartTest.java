package dev.balsa.node.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.node.status.NodeStatus;
import dev.balsa.node.status.Statuses;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The time that {@code balsa up} waits for its nodes, with a clock that advances by one second on every poll. */
class UpStartTest {
    private static final long STILL_MILLIS = 6_000;
    private static final int TERMS = 12;

    private final UpBoard board = new UpBoard(new PrintWriter(Writer.nullWriter()), 1, List.of("db1"));
    private long seconds;

    @TempDir
    Path directory;

    private static NodeStatus report(String role, long term) {
        return Statuses.of(Map.of("groups", List.of(Map.of("id", 0L, "role", role, "term", term))));
    }

    private UpStart start(LongSupplier nanos) {
        return new UpStart(board, List.of(new NodeProcess(1, directory, List::of, board, false)), nanos);
    }

    @Test
    void a_stalled_node_times_out_and_is_named() throws InterruptedException {
        UpStart start = start(() -> TimeUnit.SECONDS.toNanos(++seconds));
        assertThat(start.awaitReady(STILL_MILLIS)).isFalse();
        assertThat(start.missing()).isEqualTo("db1 is not responding, group 0 has no leader");
        board.onReport(1, report("follower", 1));
        assertThat(start.missing()).isEqualTo("group 0 has no leader");
    }

    @Test
    void a_node_that_waits_for_a_slow_disk_is_awaited_while_it_creates_files() throws InterruptedException {
        UpStart start = start(() -> {
            assertThat(directory.resolve("file" + ++seconds).toFile().mkdir()).isTrue();
            if (seconds == 45) {
                board.onReport(1, report("leader", 1));
            }
            return TimeUnit.SECONDS.toNanos(seconds);
        });
        assertThat(start.awaitReady(25_000)).isTrue();
    }

    @Test
    void a_node_that_makes_progress_is_awaited_without_limit() throws InterruptedException {
        UpStart start = start(() -> {
            board.onReport(1, report(++seconds < TERMS ? "follower" : "leader", seconds));
            return TimeUnit.SECONDS.toNanos(seconds);
        });
        assertThat(start.awaitReady(STILL_MILLIS)).isTrue();
        assertThat(seconds).isEqualTo(TERMS);
    }
}
