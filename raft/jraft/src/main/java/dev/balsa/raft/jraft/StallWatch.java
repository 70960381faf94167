package dev.balsa.raft.jraft;

import java.util.List;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Looks each second whether the host's clock goes on, which takes JRaft's locks, and whether JRaft's threads do. It
 * takes no such lock itself and waits for no disk, so that it can say what holds everything else up. Time is counted in
 * looks: a process that was stopped for a while is not blamed for it. A disk may take seconds for an fsync; what takes
 * longer than {@code applyStallMaxMillis} ends the replica, so that others can lead.
 *
 * <p>Owned by its thread; the clock tells {@link #begins} and {@link #ends}.
 */
final class StallWatch implements AutoCloseable {
    static final int LOOK_MILLIS = 1_000;

    private final List<JRaftGroup> groups;
    private final ScheduledThreadPoolExecutor thread;
    private volatile @Nullable JRaftGroup ticking;
    private @Nullable JRaftGroup tickingBefore;
    private volatile long ticks;
    private long ticksBefore;
    private int looks;

    StallWatch(String name, List<JRaftGroup> groups) {
        this.groups = groups;
        thread = new ScheduledThreadPoolExecutor(1, Thread.ofPlatform().daemon().name(name).factory());
        var _ = thread.scheduleWithFixedDelay(this::tick, LOOK_MILLIS, LOOK_MILLIS, TimeUnit.MILLISECONDS);
    }

    /** The clock turns to a group. */
    void begins(JRaftGroup group, long tick) {
        ticks = tick;
        ticking = group;
    }

    void ends() {
        ticking = null;
    }

    private void tick() {
        JRaftGroup held = ticking;
        long now = ticks;
        looks = held != null && held == tickingBefore && now == ticksBefore ? looks + 1 : 0;
        tickingBefore = held;
        ticksBefore = now;
        if (held != null && looks > held.stallTicksMax()) {
            held.stalled("a lock of JRaft is held");
        }
        for (JRaftGroup group : groups) {
            group.checkForStall();
        }
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}
