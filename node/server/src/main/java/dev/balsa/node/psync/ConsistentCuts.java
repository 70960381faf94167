package dev.balsa.node.psync;

import dev.balsa.node.backup.origin.Cut;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/*
 * With one group, every log index is a consistent cut. The cut follows a linearizable read. Its time is the start of
 * that read, or the log time of the last entry if that is later: an entry is stamped after its writes have arrived, and
 * follows all writes that were acknowledged by then.
 *
 * Several groups need a DoubleCollect.
 */

/** Marks consistent cuts across all groups in the replication stream. Thread-safe (synchronized). */
public final class ConsistentCuts {
    private static final Logger LOG = LoggerFactory.getLogger(ConsistentCuts.class);
    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final long AGAIN_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final long TIMEOUT_MILLIS = 5_000;

    private final ReplicationBacklog stream;
    private final List<GroupEffects> effects;
    private final DoubleCollect collect;
    private final AtomicBoolean looking = new AtomicBoolean();

    /** @param effects the effects of all groups; not modified while a cut is being taken */
    ConsistentCuts(ReplicationBacklog stream, List<GroupEffects> effects, DoubleCollect collect) {
        this.stream = stream;
        this.effects = effects;
        this.collect = collect;
    }

    /** Called every second while a backup reads the stream.  */
    void tick() {
        if (looking.compareAndSet(false, true)) {
            Thread.ofVirtual().name("moment").start(() -> {
                try {
                    var _ = find();
                } finally {
                    looking.set(false);
                }
            });
        }
    }

    /** Marks a consistent cut at or after the current time, and returns its offset, or -1 on timeout. Blocks. */
    long find() {
        long since = System.nanoTime();
        String why = "leaders changed or writes could not be paused";
        while (System.nanoTime() - since < TIMEOUT_NANOS) {
            // The lock is released between attempts, because an attempt may need a group that is being added.
            synchronized (this) {
                try {
                    long place = effects.size() == 1 ? ofOne() : ofAll();
                    if (place >= 0) {
                        return place;
                    }
                } catch (CompletionException e) {
                    why = String.valueOf(e.getCause());
                } finally {
                    stream.release();
                }
            }
            LockSupport.parkNanos(AGAIN_NANOS);
        }
        LOG.warn("timeout: no consistent cut across groups within 10 s: {}", why);
        return -1;
    }

    private long ofOne() {
        GroupEffects group = effects.getFirst();
        stream.hold(group);
        long asked = System.currentTimeMillis();
        GroupEffects.Applied last =
                group.catchUp().orTimeout(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS).join();
        // The log time is in the future after a clock has been set back.
        long millis = Math.min(Math.max(asked, last.logMillis()), System.currentTimeMillis());
        return hasAllGroups()
                ? stream.mark(
                        Map.of(group, last.index()),
                        new Cut(millis, new TreeMap<>(Map.of(group.id(), last.index()))).text())
                : -1;
    }

    /** A group that this node has not opened yet may serve writes already. */
    private boolean hasAllGroups() {
        Set<Integer> here = effects.stream().map(GroupEffects::id).collect(Collectors.toSet());
        return effects.stream().flatMap(GroupEffects::knownGroups).allMatch(here::contains);
    }

    private long ofAll() {
        effects.forEach(stream::hold);
        Cut cut = collect.cut(effects.stream().map(GroupEffects::id).collect(Collectors.toSet()));
        if (cut == null) {
            return -1;
        }
        for (GroupEffects group : effects) {
            var _ = group.catchUp()
                    .orTimeout(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)
                    .join();
        }
        Map<Object, Long> last = new HashMap<>();
        effects.forEach(group -> last.put(group, cut.indexes().getOrDefault(group.id(), 0L)));
        return hasAllGroups() ? stream.mark(last, cut.text()) : -1;
    }
}
