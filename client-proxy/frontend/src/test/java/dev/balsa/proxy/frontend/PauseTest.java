package dev.balsa.proxy.frontend;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.DefaultEventLoop;
import io.netty.util.concurrent.ScheduledFuture;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class PauseTest {
    @Test
    void a_pause_ends_after_the_loop_of_its_listener_has_stopped() {
        List<ScheduledFuture<?>> timers = new ArrayList<>();
        DefaultEventLoop clock = new DefaultEventLoop() {
            @Override
            public ScheduledFuture<?> schedule(Runnable task, long delay, TimeUnit unit) {
                timers.add(super.schedule(task, delay, unit));
                return timers.getLast();
            }
        };
        Pause pause = new Pause();
        pause.onChange(paused -> {
            if (!paused) {
                throw new RejectedExecutionException();
            }
        });
        try {
            pause.start(1, true, false, clock);
            assertThat(timers.getFirst().awaitUninterruptibly().cause()).isNull();
            assertThat(pause.active()).isFalse();
        } finally {
            clock.shutdownGracefully(0, 2, TimeUnit.SECONDS).awaitUninterruptibly();
        }
    }
}
