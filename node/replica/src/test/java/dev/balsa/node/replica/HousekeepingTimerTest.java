package dev.balsa.node.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class HousekeepingTimerTest {
    private final EmbeddedChannel channel = new EmbeddedChannel();
    private int beats;
    private long again = HousekeepingTimer.NEVER;
    private final HousekeepingTimer timer = new HousekeepingTimer(channel.eventLoop(), () -> {
        beats++;
        return again;
    });

    HousekeepingTimerTest() {
        channel.freezeTime();
    }

    @AfterEach
    void close() {
        var _ = channel.close();
    }

    @Test
    void many_changes_make_one_beat_and_then_there_is_silence() {
        for (int i = 0; i < 100; i++) {
            timer.changed();
        }
        pass(99);
        assertThat(beats).isZero();
        pass(1);
        assertThat(beats).isOne();
        pass(1_000_000);
        assertThat(beats).isOne();
    }

    @Test
    void a_beat_comes_again_when_it_asked_for_one() {
        again = 5_000;
        timer.changed();
        pass(100);
        pass(4_999);
        assertThat(beats).isOne();
        pass(1);
        assertThat(beats).isEqualTo(2);
    }

    @Test
    void a_beat_that_is_due_already_comes_after_the_shortest_wait() {
        again = 0;
        timer.changed();
        pass(100);
        pass(99);
        assertThat(beats).isOne();
        pass(1);
        assertThat(beats).isEqualTo(2);
    }

    @Test
    void a_change_does_not_wait_for_the_scheduled_run() {
        again = 5_000;
        timer.changed();
        pass(100);
        timer.changed();
        pass(100);
        assertThat(beats).isEqualTo(2);
        pass(4_900);
        assertThat(beats).isEqualTo(2);
    }

    @Test
    void nothing_beats_after_the_close() {
        timer.changed();
        timer.close();
        timer.changed();
        pass(1_000);
        assertThat(beats).isZero();
    }

    private void pass(long millis) {
        channel.advanceTimeBy(millis, TimeUnit.MILLISECONDS);
        channel.runScheduledPendingTasks();
        channel.runPendingTasks();
    }
}
