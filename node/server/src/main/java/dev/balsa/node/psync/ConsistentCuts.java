package dev.balsa.node.psync;

import dev.balsa.node.cluster.LeaderTable;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.resp.Args;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/*
 * With one group, every log index is a consistent cut. The cut follows a linearizable read. Its time is the start of
 * that read, or the log time of the last entry if that is later: an entry is stamped after its writes have arrived, and
 * follows all writes that were acknowledged by then.
 *
 * With several groups, all leaders are queried twice for their commit index (a double collect):
 *
 *     group 0   ... 17 |            | 17
 *     group 1   ... 52 |    cut     | 52
 *
 * If no answer differs, these indexes include every write that was acknowledged before the cut, and no write that
 * arrived after it. Under load, this requires writes to be paused between the two queries.
 *
 * A cross-group command may have committed in its coordinator while a participant still has the old values. In that
 * case writes resume briefly, except for further cross-group commits, and the leaders are queried again.
 */

/** Marks consistent cuts across all groups in the replication stream. Thread-safe (synchronized). */
public final class ConsistentCuts {
    private static final Logger LOG = LoggerFactory.getLogger(ConsistentCuts.class);
    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final long AGAIN_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final int RETURN_ROUNDS_MAX = 10;
    private static final long HOLD_MILLIS = 200;
    private static final long TIMEOUT_MILLIS = 5_000;

    /**
     * The other nodes.
     *
     * @param ask sends a command to a cluster address
     */
    public record Others(String self, LeaderTable leaders, BiFunction<String, Args, CompletableFuture<byte[]>> ask) {}

    private final ReplicationBacklog stream;
    private final List<GroupEffects> effects;
    private final WriteHold hold;
    private final Others others;
    private final AtomicBoolean looking = new AtomicBoolean();

    /** @param effects the effects of all groups; not modified while a cut is being taken */
    ConsistentCuts(ReplicationBacklog stream, List<GroupEffects> effects, WriteHold hold, Others others) {
        this.stream = stream;
        this.effects = effects;
        this.hold = hold;
        this.others = others;
    }

    /** Called every second while a backup reads the stream. Marks a cut if the stream has grown since the last one. */
    void tick() {
        if (stream.isUnmarked() && looking.compareAndSet(false, true)) {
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
                ? stream.mark(Map.of(group, last.index()), what(millis, Map.of(group.id(), last.index())))
                : -1;
    }

    /** A group that this node has not opened yet may serve writes already. */
    private boolean hasAllGroups() {
        Set<Integer> here = effects.stream().map(GroupEffects::id).collect(Collectors.toSet());
        return effects.stream().flatMap(GroupEffects::knownGroups).allMatch(here::contains);
    }

    private static String what(long millis, Map<Integer, Long> last) {
        return millis
                + last.entrySet().stream()
                        .map(group -> group.getKey() + "=" + group.getValue())
                        .collect(Collectors.joining(",", ":", ""));
    }

    private long ofAll() {
        effects.forEach(stream::hold);
        List<WriteHold.Position> positions = positions(HOLD_MILLIS, false);
        for (int round = 0; round < RETURN_ROUNDS_MAX && isTorn(positions); round++) {
            var _ = positions(HOLD_MILLIS, true);
            positions = positions(HOLD_MILLIS, false);
        }
        Map<Integer, Long> before = indexes(positions);
        long millis = System.currentTimeMillis();
        Map<Integer, Long> after = indexes(positions(0, false));
        if (before.size() < effects.size() || !before.equals(after) || isTorn(positions)) {
            return -1;
        }
        for (GroupEffects group : effects) {
            var _ = group.catchUp()
                    .orTimeout(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)
                    .join();
        }
        Map<Object, Long> last = new HashMap<>();
        TreeMap<Integer, Long> reported = new TreeMap<>();
        for (GroupEffects group : effects) {
            long index = before.getOrDefault(group.id(), 0L);
            last.put(group, index);
            reported.put(group.id(), index);
        }
        return hasAllGroups() ? stream.mark(last, what(millis, reported)) : -1;
    }

    private static boolean isTorn(List<WriteHold.Position> positions) {
        Set<Long> prepared = positions.stream()
                .flatMap(position -> position.prepared().stream())
                .collect(Collectors.toSet());
        return positions.stream().anyMatch(position -> !Collections.disjoint(prepared, position.committed()));
    }

    /** Queries the leaders for the position of each group. */
    private List<WriteHold.Position> positions(long holdMillis, boolean settlementsOnly) {
        Args question = WriteHold.request(holdMillis, settlementsOnly);
        List<CompletableFuture<List<WriteHold.Position>>> answers = new ArrayList<>();
        Set<String> asked = new LinkedHashSet<>();
        for (GroupEffects group : effects) {
            ClusterMap.Node leader = others.leaders().leader(group.id());
            if (leader != null && asked.add(leader.id())) {
                answers.add(
                        leader.id().equals(others.self())
                                ? hold.hold(holdMillis, settlementsOnly)
                                : others.ask()
                                        .apply(leader.clusterAddress(), question)
                                        .thenApply(WriteHold::read));
            }
        }
        return answers.stream()
                .flatMap(answer -> answer.orTimeout(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS).join().stream())
                .toList();
    }

    private static Map<Integer, Long> indexes(List<WriteHold.Position> positions) {
        return positions.stream()
                .collect(Collectors.toMap(WriteHold.Position::group, WriteHold.Position::index, Math::max));
    }
}
