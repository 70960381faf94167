package dev.balsa.proxy.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.IoHandle;
import io.netty.channel.IoHandler;
import io.netty.channel.IoHandlerContext;
import io.netty.channel.IoRegistration;
import java.util.function.IntUnaryOperator;
import org.junit.jupiter.api.Test;

/** Each poll takes one unit of time. */
final class BusyPollTest implements IoHandler, IoHandlerContext {
    private static final int WINDOW = 100;

    private long now;
    private long pollNanos = 1;
    private long eventAt = Long.MAX_VALUE;
    private long taskAt = Long.MAX_VALUE;
    private boolean slept;
    private final BusyPoll poll = new BusyPoll(() -> now);

    @Test
    void a_prompt_client_is_awaited_without_sleeping() {
        receive(_ -> 1, 40, WINDOW);
        eventAt = now + 40;

        assertThat(polls()).isEqualTo(40);
        assertThat(slept).isFalse();
    }

    @Test
    void polling_ends_with_the_window_and_resumes_only_after_a_new_streak() {
        receive(_ -> 1, 40, WINDOW);

        assertThat(polls()).isEqualTo(WINDOW);
        assertThat(slept).isTrue();
        assertThat(polls()).isZero();
        poll.received(1, now, WINDOW);
        assertThat(polls()).isZero();
    }

    @Test
    void a_task_ends_the_polling() {
        receive(_ -> 1, 40, WINDOW);
        taskAt = now + 10;

        assertThat(polls()).isEqualTo(10);
    }

    @Test
    void several_clients_a_slow_client_and_a_window_of_zero_cause_no_polling() {
        receive(i -> i % 2, 1, WINDOW);
        assertThat(polls()).isZero();
        receive(_ -> 1, WINDOW, WINDOW);
        assertThat(polls()).isZero();
        receive(_ -> 1, 0, 0);
        assertThat(polls()).isZero();
    }

    @Test
    void a_client_that_reads_from_a_disk_has_a_longer_window_unless_polling_is_disabled() {
        // Each poll yields the processor, which takes long on a busy machine.
        pollNanos = BusyPoll.DISK_WINDOW_NANOS / 100;
        receiveDiskReads(WINDOW);
        assertThat(polls()).isEqualTo(BusyPoll.DISK_WINDOW_NANOS);
        receiveDiskReads(0);
        assertThat(polls()).isZero();
    }

    /** Each request reads two records, and takes longer than the usual window. */
    private void receiveDiskReads(int window) {
        for (int i = 0; i < 2 * BusyPoll.STREAK_MIN; i++) {
            now += 4 * WINDOW;
            poll.received(1, now, window);
            poll.extendForDiskRead();
            poll.extendForDiskRead();
        }
    }

    private void receive(IntUnaryOperator client, int interval, int window) {
        for (int i = 0; i < 2 * BusyPoll.STREAK_MIN; i++) {
            now += interval;
            poll.received(client.applyAsInt(i), now, window);
        }
    }

    private long polls() {
        long before = now;
        int _ = poll.run(this, this);
        return now - before;
    }

    @Override
    public int run(IoHandlerContext context) {
        slept |= context.canBlock();
        now += context instanceof BusyPollTest ? 0 : pollNanos;
        return now >= eventAt ? 1 : 0;
    }

    @Override
    public boolean canBlock() {
        return now < taskAt;
    }

    @Override
    public long delayNanos(long currentTimeNanos) {
        return Long.MAX_VALUE;
    }

    @Override
    public long deadlineNanos() {
        return -1;
    }

    @Override
    public IoRegistration register(IoHandle handle) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void wakeup() {}

    @Override
    public boolean isCompatible(Class<? extends IoHandle> handleType) {
        return false;
    }
}
