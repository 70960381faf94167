package dev.balsa.node;

import dev.balsa.node.replica.Replica;
import dev.balsa.node.replica.ReplicaRegistry;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proxy.config.Settings;
import dev.balsa.raft.GroupStatus;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongToIntFunction;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Decides which groups meet {@code min-replicas-to-write}. As in Redis, the replicas are counted periodically, and a
 * write only reads the result. Thread-safe.
 */
final class ReplicaMinimum {
    static final int TICK_MILLIS = 100;
    private static final String COUNT = "min-replicas-to-write";
    private static final String LAG = "min-replicas-max-lag";

    private record Follower(int group, String peer) {}

    private final ReplicaRegistry groups;
    private final Supplier<ClusterMap> map;
    private final Map<Follower, Long> upToDateNanos = new HashMap<>();
    private LongToIntFunction redisReplicas = _ -> 0;
    private int minimum;
    private long lagMaxNanos;
    /** The names of the groups that may accept writes; null if all may. */
    private volatile @Nullable Set<String> sufficient;

    ReplicaMinimum(ReplicaRegistry groups, Supplier<ClusterMap> map) {
        this.groups = groups;
        this.map = map;
    }

    /**
     * Starts to apply the settings. Call it after the node has loaded its data.
     *
     * @param redisReplicas counts the Redis replicas that have responded within a number of nanoseconds
     */
    void follow(Settings settings, LongToIntFunction redisReplicas) {
        synchronized (this) {
            this.redisReplicas = redisReplicas;
        }
        var _ = configure(settings::value);
        settings.onAnyChange(List.of(COUNT, LAG), this::configure);
    }

    private synchronized @Nullable String configure(UnaryOperator<String> values) {
        lagMaxNanos = TimeUnit.SECONDS.toNanos(Long.parseLong(values.apply(LAG)));
        minimum = lagMaxNanos == 0 ? 0 : Integer.parseInt(values.apply(COUNT));
        count();
        return null;
    }

    boolean isMissedBy(String group) {
        Set<String> names = sufficient;
        return names != null && !names.contains(group);
    }

    synchronized void count() {
        long now = System.nanoTime();
        upToDateNanos.values().removeIf(since -> now - since > lagMaxNanos);
        if (minimum == 0) {
            sufficient = null;
            return;
        }
        int needed = minimum - redisReplicas.applyAsInt(lagMaxNanos);
        sufficient = groups.stream()
                .filter(group -> followers(group, now) >= needed)
                .map(group -> Replica.name(group.id()))
                .collect(Collectors.toSet());
    }

    private long followers(Replica group, long now) {
        GroupStatus status = group.raft().status();
        if (!status.role().equals("leader")) {
            // A new leader refuses no write before it has counted, unless the group is too small.
            return map.get().groups().stream()
                    .filter(listed -> listed.id() == group.id())
                    .mapToInt(listed -> listed.members().size() - 1)
                    .sum();
        }
        int good = 0;
        for (GroupStatus.Follower member : status.followers()) {
            Follower follower = new Follower(group.id(), member.peer());
            if (member.isUpToDate()) {
                upToDateNanos.put(follower, now);
            }
            good += member.alive() && upToDateNanos.containsKey(follower) ? 1 : 0;
        }
        // No write is acknowledged without the followers of a quorum.
        return Math.max(good, (status.followers().size() + 1) / 2);
    }
}
