package dev.balsa.node.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.node.replica.BackgroundWork.Priority;
import dev.balsa.node.state.ReplicaState;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The slices of background work, on a loop whose time the test controls. */
class WorkSchedulerTest {
    private static final long STEP_MICROS = 50;

    private final EmbeddedChannel channel = new EmbeddedChannel();
    private final ReplicaState state = new ReplicaState(1, 1 << 30);
    /** For each slice, the names of its steps. */
    private final List<StringBuilder> slices = new ArrayList<>();

    private long micros;
    private WorkScheduler scheduler;

    @BeforeEach
    void start() {
        channel.freezeTime();
        SlotGroupConfig config = new SlotGroupConfig(
                1, 1 << 30, 1 << 20, 4096, 1 << 20, 1, 1 << 20, 1000, 1 << 20, () -> 1 << 30, 1 << 30, false);
        EntryRunner runner = new EntryRunner(
                state,
                new LongReplies(channel.eventLoop()),
                (_, _, _) -> {},
                () -> TimeUnit.MICROSECONDS.toNanos(micros));
        scheduler = new GroupContext("g0", config, channel.eventLoop(), new LoopSteps.Surroundings(() -> 1), runner, 1)
                .background;
        scheduler.onSlice(() -> slices.add(new StringBuilder()));
    }

    @AfterEach
    void close() {
        channel.close().syncUninterruptibly();
        state.close();
    }

    @Test
    void works_take_turns_in_short_slices() {
        add('a', 3, Priority.HIGH);
        add('b', 2, Priority.HIGH);
        scheduler.wake();
        assertThat(runAfter(0)).containsExactly("ab", "ab", "a");
    }

    @Test
    void a_slice_takes_as_long_as_the_clients_have_delayed_it_up_to_a_millisecond() {
        add('a', 8, Priority.HIGH);
        scheduler.wake();
        assertThat(runAfter(300)).containsExactly("a".repeat(6), "aa");

        add('b', 22, Priority.HIGH);
        scheduler.wake();
        assertThat(runAfter(50_000)).containsExactly("b".repeat(20), "bb");
    }

    @Test
    void the_loop_rests_between_slices_unless_pending_work_has_high_priority() {
        add('p', 5, Priority.NORMAL);
        add('a', 2, Priority.HIGH);
        scheduler.wake();
        assertThat(runAfter(0)).containsExactly("pa", "pa");
        assertThat(runAfter(999)).isEmpty();
        assertThat(runAfter(1)).containsExactly("pp");
        assertThat(runAfter(1_000)).containsExactly("p");
        assertThat(channel.hasPendingTasks()).isFalse();
    }

    @Test
    void work_of_low_priority_rests_longer_only_while_clients_keep_the_loop_busy() {
        add('l', 12, Priority.LOW);
        scheduler.wake();

        assertThat(runAfter(1_000)).containsExactly("ll");
        assertThat(runAfter(1_000 + 300)).containsExactly("l".repeat(6));
        assertThat(runAfter(9_999)).isEmpty();
        assertThat(runAfter(1)).containsExactly("ll");
        assertThat(runAfter(1_000)).containsExactly("ll");
    }

    @Test
    void other_work_ends_the_rest_of_work_with_low_priority() {
        add('l', 7, Priority.LOW);
        scheduler.wake();
        assertThat(runAfter(1_000 + 300)).containsExactly("l".repeat(6));

        add('a', 1, Priority.HIGH);
        scheduler.wake();

        assertThat(runAfter(0)).containsExactly("la");
    }

    private void add(char name, int steps, Priority priority) {
        int[] left = {steps};
        Runnable step = () -> {
            left[0]--;
            micros += STEP_MICROS;
            slices.getLast().append(name);
        };
        scheduler.add(BackgroundWork.of(() -> left[0] > 0, step, () -> priority));
    }

    /** Lets the time pass, and returns the slices that are due then. */
    private List<String> runAfter(long passedMicros) {
        micros += passedMicros;
        channel.advanceTimeBy(passedMicros, TimeUnit.MICROSECONDS);
        slices.clear();
        channel.runPendingTasks();
        return slices.stream().map(StringBuilder::toString).toList();
    }
}
