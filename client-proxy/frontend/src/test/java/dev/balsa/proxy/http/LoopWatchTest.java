package dev.balsa.proxy.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.util.concurrent.DefaultEventExecutorGroup;
import io.netty.util.concurrent.EventExecutorGroup;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class LoopWatchTest {
    private final EventExecutorGroup loops = new DefaultEventExecutorGroup(2);
    private final EventExecutorGroup watching = new DefaultEventExecutorGroup(1);
    private final AtomicLong nanos = new AtomicLong();

    @AfterEach
    void stop() {
        var _ = loops.shutdownGracefully(0, 1, TimeUnit.SECONDS);
        var _ = watching.shutdownGracefully(0, 1, TimeUnit.SECONDS);
    }

    @Test
    void a_loop_that_does_not_turn_for_half_a_minute_is_named_until_it_does() {
        CountDownLatch held = new CountDownLatch(1);
        loops.next().execute(() -> {
            try {
                held.await();
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            }
        });
        try (LoopWatch watch = new LoopWatch(loops, watching.next(), nanos::get)) {
            Awaitility.await().until(() -> watch.delays().count() > 0);
            nanos.addAndGet(TimeUnit.SECONDS.toNanos(29));
            assertThat(watch.stuck()).isNull();
            nanos.addAndGet(TimeUnit.SECONDS.toNanos(2));
            assertThat(watch.stuck()).isEqualTo("event loop 1 of 2 has been stalled for 31 s");
            held.countDown();
            Awaitility.await().until(() -> watch.stuck() == null);
        }
    }
}
