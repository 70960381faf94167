package dev.balsa.node.metrics;

import dev.balsa.node.cluster.ClusterStats;
import dev.balsa.node.config.Scope;
import dev.balsa.node.engine.EvictionPolicy;
import dev.balsa.node.health.HealthQuery;
import dev.balsa.node.health.Verdict;
import dev.balsa.node.replica.GroupStats;
import dev.balsa.node.replica.keystats.KeyCounts;
import dev.balsa.node.tier.TierStatus;
import dev.balsa.proxy.config.Settings;
import dev.balsa.proxy.frontend.Frontend;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The state of the node for one INFO or one scrape. Values that several metrics need are computed once. Owned by one
 * thread.
 */
public final class NodeSample {
    /**
     * The sources of all values.
     *
     * @param stats the statistics of the commands that the groups execute
     */
    public record Sources(
            NodeState node,
            Settings settings,
            CommandStats stats,
            SlowLog slowLog,
            LatencyEvents events,
            Sampler sampler,
            HealthQuery health) {}

    /** A lazily computed value. */
    private static final class Once<T> {
        private final Supplier<T> source;
        private @Nullable T found;

        Once(Supplier<T> source) {
            this.source = source;
        }

        T get() {
            T known = found;
            if (known == null) {
                known = source.get();
                found = known;
            }
            return known;
        }
    }

    private final Sources sources;
    private final long millis = System.currentTimeMillis();
    private final Once<List<GroupState>> groups;
    private final Once<ProcessStats> process = new Once<>(ProcessStats::now);
    private final Once<ReplicationStats> replication;
    private final Once<ClusterStats> cluster;
    private final Once<TierStatus> tier;
    private final Once<Optional<Verdict>> health;

    private int database = -1;

    public NodeSample(Sources sources) {
        this.sources = sources;
        this.groups = new Once<>(sources.node::groups);
        this.tier = new Once<>(sources.node::tier);
        this.replication = new Once<>(() -> ReplicationStats.of(sources.node, groups()));
        this.cluster = new Once<>(() -> ClusterStats.of(sources.node));
        this.health = new Once<>(() -> Optional.ofNullable(
                groups().stream().anyMatch(group -> group.id() == 0 && group.leads())
                        ? sources.health.recent()
                        : null));
    }

    /** Returns the time of the sample, in milliseconds since the Unix epoch. */
    long millis() {
        return millis;
    }

    TierStatus tier() {
        return tier.get();
    }

    NodeState node() {
        return sources.node;
    }

    /**
     * Returns the verdict on the leader of the metadata group, and null elsewhere: a node that is cut off would report
     * an outage that the others do not have. Blocks briefly.
     */
    @Nullable
    Verdict health() {
        return health.get().orElse(null);
    }

    /** The value of a directive. */
    public String setting(String name) {
        return sources.settings.value(name);
    }

    /** Returns the values of the directives that CONFIG SET changes on all nodes. */
    SortedMap<String, String> clusterSettings() {
        SortedMap<String, String> values = new TreeMap<>();
        sources.settings.table().all().stream()
                .filter(Scope::isClusterWide)
                .forEach(row -> values.put(row.name(), setting(row.name())));
        return values;
    }

    public Frontend frontend() {
        return sources.node.frontend();
    }

    CommandStats stats() {
        return sources.stats;
    }

    SlowLog slowLog() {
        return sources.slowLog;
    }

    LatencyEvents events() {
        return sources.events;
    }

    Sampler sampler() {
        return sources.sampler;
    }

    List<GroupState> groups() {
        return groups.get();
    }

    public ProcessStats process() {
        return process.get();
    }

    ReplicationStats replication() {
        return replication.get();
    }

    ClusterStats cluster() {
        return cluster.get();
    }

    long uptimeSeconds() {
        return Math.max(0, millis - sources.node.startMillis()) / 1000;
    }

    /** Returns the state of the dump, which covers all groups. */
    Saves dump() {
        return Saves.of(List.of(sources.node.dump()), millis);
    }

    /** Returns the state of the groups' snapshots, which compact their logs as an AOF rewrite does in Redis. */
    Saves snapshots() {
        return Saves.of(groups().stream().map(GroupState::saved).toList(), millis);
    }

    /** Returns the sum of a statistic over all groups. */
    public long sum(ToLongFunction<GroupStats> figure) {
        return groups().stream().map(GroupState::data).mapToLong(figure).sum();
    }

    /** Returns the maximum of a statistic that is about the same in every group. */
    long most(ToLongFunction<GroupStats.Scripts> figure) {
        return groups().stream()
                .map(group -> group.data().scripts())
                .mapToLong(figure)
                .max()
                .orElse(0);
    }

    /** Returns the exact size in bytes of keys, values and tables, including those of open snapshots. */
    public long usedBytes() {
        return sum(group -> group.usedBytes() + group.snapshotListBytes());
    }

    /** Returns the size of the data, including the unused space in its pages. */
    long activeBytes() {
        return usedBytes() + sum(GroupStats::fragmentationBytes);
    }

    public long peakBytes() {
        return Math.max(usedBytes(), sources.sampler.peakBytes());
    }

    public double peakPercent() {
        return peakBytes() == 0 ? 100 : 100.0 * usedBytes() / peakBytes();
    }

    public long maxMemoryBytes() {
        return node().maxMemoryBytes();
    }

    /** Returns the resident set size, or the size of the data if the system does not report it. */
    long residentBytes() {
        long resident = process().residentBytes();
        return resident < 0 ? usedBytes() : resident;
    }

    /** Returns the key prefixes that use the most memory, at most metrics-prefixes of them. */
    List<KeyCounts.Prefix> prefixes() {
        long most = Long.parseLong(setting("metrics-prefixes"));
        return most == 0
                ? List.of()
                : sources.node.lastKeyCounts().prefixes().stream().limit(most).toList();
    }

    /** Sets the database of the client that asks. */
    public NodeSample inDatabase(int number) {
        database = number;
        return this;
    }

    /** Returns the eviction policy of the client's database, or {@code maxmemory-policy} if no client asks. */
    EvictionPolicy policy() {
        return DatabaseMemory.settings(sources.settings).policy(database);
    }

    List<DatabaseMemory> databaseMemory() {
        return DatabaseMemory.of(
                sources.settings, groups().stream().map(GroupState::data).toList());
    }

    /** Returns the non-empty databases. */
    List<DatabaseStats> databases() {
        return DatabaseStats.of(groups().stream().map(GroupState::data).toList(), millis);
    }
}
