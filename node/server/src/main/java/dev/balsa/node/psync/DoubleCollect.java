package dev.balsa.node.psync;

import dev.balsa.node.backup.origin.Cut;
import dev.balsa.node.cluster.LeaderTable;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.resp.Args;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/*
 * All leaders are queried twice for their commit index (a double collect):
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
/** Finds a consistent cut of several groups. Thread-safe (synchronized). */
public final class DoubleCollect {
    private static final int RETURN_ROUNDS_MAX = 10;
    private static final long HOLD_MILLIS = 200;
    private static final long TIMEOUT_MILLIS = 2_000;

    private final WriteHold hold;
    private final Others others;
    private Map<Integer, Long> previous = Map.of();

    /**
     * The other nodes.
     *
     * @param ask sends a command to a cluster address
     */
    public record Others(String self, LeaderTable leaders, BiFunction<String, Args, CompletableFuture<byte[]>> ask) {}

    DoubleCollect(WriteHold hold, Others others) {
        this.hold = hold;
        this.others = others;
    }

    /**
     * Makes one attempt. Returns null if leaders changed or writes could not be paused.
     *
     * @throws CompletionException if a leader does not respond
     */
    public synchronized @Nullable Cut cut(Set<Integer> groups) {
        // No write is paused if a group has no leader, or if the previous cut still holds.
        long asked = System.currentTimeMillis();
        SortedMap<Integer, Long> current = indexes(positions(groups, 0, false));
        if (!current.keySet().equals(groups)) {
            return null;
        }
        if (current.equals(previous)) {
            return new Cut(asked, current);
        }
        List<WriteHold.Position> positions = positions(groups, HOLD_MILLIS, false);
        for (int round = 0; round < RETURN_ROUNDS_MAX && isTorn(positions); round++) {
            var _ = positions(groups, HOLD_MILLIS, true);
            positions = positions(groups, HOLD_MILLIS, false);
        }
        SortedMap<Integer, Long> before = indexes(positions);
        long millis = System.currentTimeMillis();
        Map<Integer, Long> after = indexes(positions(groups, 0, false));
        if (!before.keySet().equals(groups) || !before.equals(after) || isTorn(positions)) {
            return null;
        }
        previous = before;
        return new Cut(millis, before);
    }

    private static boolean isTorn(List<WriteHold.Position> positions) {
        Set<Long> prepared = positions.stream()
                .flatMap(position -> position.prepared().stream())
                .collect(Collectors.toSet());
        return positions.stream().anyMatch(position -> !Collections.disjoint(prepared, position.committed()));
    }

    /** Queries the leaders for the position of each group. */
    private List<WriteHold.Position> positions(Set<Integer> groups, long holdMillis, boolean settlementsOnly) {
        Args question = WriteHold.request(holdMillis, settlementsOnly);
        List<CompletableFuture<List<WriteHold.Position>>> answers = new ArrayList<>();
        Set<String> asked = new LinkedHashSet<>();
        for (int group : groups) {
            ClusterMap.Node leader = others.leaders().leader(group);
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
                .filter(position -> groups.contains(position.group()))
                .toList();
    }

    private static SortedMap<Integer, Long> indexes(List<WriteHold.Position> positions) {
        return positions.stream()
                .collect(Collectors.toMap(
                        WriteHold.Position::group, WriteHold.Position::index, Math::max, TreeMap::new));
    }
}
