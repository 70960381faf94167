package dev.balsa.proxy.frontend;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.DefaultEventLoop;
import io.netty.util.concurrent.ScheduledFuture;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class PauseTest {
    @Test
    void a_pause_ends_by_its_timer_and_notifies_the_listener() {
        List<ScheduledFuture<?>> timers = new ArrayList<>();
        DefaultEventLoop clock = new DefaultEventLoop() {
            @Override
            public ScheduledFuture<?> schedule(Runnable task, long delay, TimeUnit unit) {
                timers.add(super.schedule(task, delay, unit));
                return timers.getLast();
            }
        };
        Pause pause = new Pause();
        List<Boolean> changes = new ArrayList<>();
        pause.onChange(changes::add);
        try {
            pause.start(1, true, false, clock);
            assertThat(timers.getFirst().awaitUninterruptibly().cause()).isNull();
            assertThat(pause.active()).isFalse();
            assertThat(changes).containsExactly(true, false);
        } finally {
            clock.shutdownGracefully(0, 2, TimeUnit.SECONDS).awaitUninterruptibly();
        }
    }
}
