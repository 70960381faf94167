package dev.balsa.node.replica;

import dev.balsa.node.engine.EvictionPolicy;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The eviction settings. Immutable.
 *
 * @param policy {@code maxmemory-policy}, for the databases without a policy of their own
 * @param samples {@code maxmemory-samples}: the number of keys sampled for each eviction
 * @param lfuLogFactor {@code lfu-log-factor}: with a larger value, a key's counter needs more accesses to increase
 * @param lfuDecayMinutes {@code lfu-decay-time}: the idle time after which the counter is decremented, 0 = never
 * @param databases {@code database-memory}, by database
 */
public record EvictionSettings(
        EvictionPolicy policy,
        int samples,
        int lfuLogFactor,
        int lfuDecayMinutes,
        Map<Integer, DatabaseLimit> databases) {
    private static final int SAMPLES_MAX = 64;

    /** Redis' defaults. */
    public static final EvictionSettings DEFAULT =
            new EvictionSettings(EvictionPolicy.NOEVICTION, 5, 10, 1, new TreeMap<>());

    /** The directives, in the order of the components. */
    public static final List<String> DIRECTIVES =
            List.of("maxmemory-policy", "maxmemory-samples", "lfu-log-factor", "lfu-decay-time", "database-memory");

    /** Returns a copy with a new value for one directive. */
    public EvictionSettings with(String directive, String value) {
        return new EvictionSettings(
                directive.equals("maxmemory-policy") ? EvictionPolicy.of(value) : policy,
                directive.equals("maxmemory-samples") ? Math.min(SAMPLES_MAX, Integer.parseInt(value)) : samples,
                directive.equals("lfu-log-factor") ? Integer.parseInt(value) : lfuLogFactor,
                directive.equals("lfu-decay-time") ? Integer.parseInt(value) : lfuDecayMinutes,
                directive.equals("database-memory") ? limits(value) : databases);
    }

    private static Map<Integer, DatabaseLimit> limits(String value) {
        Map<Integer, DatabaseLimit> limits = new TreeMap<>();
        String[] words = value.split(" ", -1);
        for (int i = 0; i + 2 < words.length; i += 3) {
            int database = Integer.parseInt(words[i]);
            limits.put(
                    database,
                    new DatabaseLimit(database, Long.parseLong(words[i + 1]), EvictionPolicy.of(words[i + 2])));
        }
        return limits;
    }

    private @Nullable DatabaseLimit row(int database) {
        return databases.get(database);
    }

    /** Returns the policy that applies to a database. */
    public EvictionPolicy policy(int database) {
        DatabaseLimit row = row(database);
        return row == null ? policy : row.policy();
    }

    /** Returns the limit of a database in bytes; 0 = none. */
    public long limitBytes(int database) {
        DatabaseLimit row = row(database);
        return row == null ? 0 : row.bytes();
    }

    /** Returns whether the policy of any database evicts. */
    public boolean evicts() {
        return policy.evicts()
                || databases.values().stream().anyMatch(row -> row.policy().evicts());
    }

    /** Returns whether a group has keys that may be evicted. */
    public boolean canEvict(GroupStats group) {
        return IntStream.range(0, group.keys().size()).anyMatch(database -> canEvict(group, database));
    }

    /** Returns whether a database of a group has keys that may be evicted. */
    public boolean canEvict(GroupStats group, int database) {
        GroupStats.Keys keys = group.keys(database);
        EvictionPolicy applies = policy(database);
        return applies.evicts() && (applies.onlyWithExpiry() ? keys.withExpiry() : keys.count()) > 0;
    }
}
