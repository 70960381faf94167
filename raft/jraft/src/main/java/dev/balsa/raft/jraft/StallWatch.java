package dev.balsa.raft.jraft;

import dev.balsa.raft.jraft.timing.HostDelays;
import dev.balsa.raft.jraft.timing.StallProbe;
import java.util.List;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Checks once a second that JRaft's threads and the host's clock, which takes JRaft's locks, are making progress. The
 * watch takes no such lock and does no disk I/O, so it can report what blocks everything else. Time is counted in
 * checks, so a pause of the process does not count as a stall. An fsync may take seconds; a stall longer than
 * {@code applyStallMaxMillis} fails the replica, so that another member can lead.
 *
 * <p>Owned by its thread; the clock calls {@link #begins} and {@link #ends}.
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

    StallWatch(String name, List<JRaftGroup> groups, HostDelays delays) {
        this.groups = groups;
        thread = new ScheduledThreadPoolExecutor(
                1, Thread.ofPlatform().daemon().name(name).factory());
        var _ = thread.scheduleWithFixedDelay(this::tick, LOOK_MILLIS, LOOK_MILLIS, TimeUnit.MILLISECONDS);
        StallProbe.start(thread, delays);
    }

    /** Called when the clock starts a group's tick. */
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
            held.stalled("a JRaft lock has been held");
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
