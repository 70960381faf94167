package dev.balsa.node.controller;

import dev.balsa.raft.GroupStatus;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Transfers the leadership of local groups to their preferred nodes, so that one node does not lead all groups after a
 * start or a failover. Transfers are conservative:
 *
 * <ul>
 *   <li>The leader must have led for {@code spread-leaders-after-millis} in one term. One group moves at a time.
 *   <li>The target must be alive and nearly up to date, and no snapshot may be in progress.
 *   <li>Each attempt doubles the delay before the next one for that group, up to ten minutes, so a preferred node that
 *       cannot keep its groups gets them less often. Ten minutes without an attempt reset the delay.
 * </ul>
 *
 * <p>An operator's request is carried out immediately, and retried after ten seconds at most.
 */
public final class LeaderBalancer implements Controller {
    private static final Logger LOG = LoggerFactory.getLogger(LeaderBalancer.class);
    private static final long BACKOFF_MAX_MILLIS = 600_000;
    private static final long DESIRED_BACKOFF_MILLIS = 1_000;
    private static final long DESIRED_BACKOFF_MAX_MILLIS = 10_000;

    /** The balancer's view of a group. Thread-safe. */
    public interface Led {
        String name();

        /** The Raft address of the preferred leader; empty if it is this node. */
        String preferred();

        /** True if an operator has requested that leader. */
        boolean isDesired();

        boolean isLeader();

        /** Called only while this node is the leader. */
        GroupStatus status();

        /** True while a snapshot of the group is being written on this node. */
        boolean savesSnapshot();

        /** @return true once another node leads */
        CompletableFuture<Boolean> transferLeadership(String raftAddress);
    }

    private static final class Watch {
        final Led group;
        boolean led;
        long term;
        long ledSince;
        long backoffMillis;
        long notBefore;
        String to = "";

        Watch(Led group) {
            this.group = group;
        }
    }

    private final Supplier<List<? extends Led>> groups;
    private final Map<String, Watch> watches = new LinkedHashMap<>();
    private final LongSupplier afterMillis;

    /**
     * @param groups supplies the current groups, which may change
     * @param afterMillis the minimum time as leader before a transfer; 0 disables automatic transfers
     */
    public LeaderBalancer(Supplier<List<? extends Led>> groups, LongSupplier afterMillis) {
        this.groups = groups;
        this.afterMillis = afterMillis;
    }

    @Override
    public List<Step> reconcile(long now) {
        long after = afterMillis.getAsLong();
        List<? extends Led> led = groups.get();
        led.forEach(group -> watches.computeIfAbsent(group.name(), _ -> new Watch(group)));
        watches.values()
                .removeIf(watch -> led.stream().noneMatch(group -> group.name().equals(watch.group.name())));
        for (Watch watch : watches.values()) {
            boolean desired = watch.group.isDesired();
            String to = desired || after > 0 ? watch.group.preferred() : "";
            if (isDue(watch, to, now, desired ? 0 : after)) {
                return List.of(new Step(
                        "leadership transfer",
                        () -> transferLeadership(
                                watch,
                                to,
                                now,
                                desired ? DESIRED_BACKOFF_MILLIS : after,
                                desired ? DESIRED_BACKOFF_MAX_MILLIS : BACKOFF_MAX_MILLIS)));
            }
        }
        return List.of();
    }

    private static boolean isDue(Watch watch, String to, long now, long after) {
        if (!watch.group.isLeader() || to.isEmpty()) {
            watch.led = false;
            return false;
        }
        if (!to.equals(watch.to)) {
            watch.to = to;
            watch.backoffMillis = 0;
            watch.notBefore = now;
        }
        GroupStatus status = watch.group.status();
        if (!watch.led || watch.term != status.term()) {
            watch.led = true;
            watch.term = status.term();
            watch.ledSince = now;
        }
        if (now - watch.ledSince < after || now - watch.notBefore < 0 || watch.group.savesSnapshot()) {
            return false;
        }
        boolean ready = false;
        for (GroupStatus.Follower follower : status.followers()) {
            if (follower.alive() && follower.matchIndex() + 1 < status.firstIndex()) {
                // The follower is receiving a snapshot, which a new leader would have to restart.
                return false;
            }
            ready |= follower.peer().equals(to) && follower.isUpToDate();
        }
        return ready;
    }

    private CompletableFuture<?> transferLeadership(Watch watch, String to, long now, long backoff, long backoffMax) {
        if (now - watch.notBefore > BACKOFF_MAX_MILLIS) {
            watch.backoffMillis = 0;
        }
        watch.backoffMillis = Math.min(backoffMax, Math.max(backoff, watch.backoffMillis * 2));
        watch.notBefore = now + watch.backoffMillis;
        return watch.group.transferLeadership(to).handle((moved, failure) -> {
            boolean done = failure == null && moved;
            LOG.info(
                    "group {}: leadership {} {}, which is preferred for it",
                    watch.group.name(),
                    done ? "handed to" : "stays: not taken by",
                    to);
            return done;
        });
    }
}
