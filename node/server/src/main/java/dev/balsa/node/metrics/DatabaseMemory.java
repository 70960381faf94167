package dev.balsa.node.metrics;

import dev.balsa.node.engine.EvictionPolicy;
import dev.balsa.node.replica.EvictionSettings;
import dev.balsa.node.replica.GroupStats;
import dev.balsa.node.status.Units;
import dev.balsa.proxy.config.Settings;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The memory of one database in all groups of a node, with its settings.
 *
 * @param limitBytes 0 if the database has no limit of its own
 */
public record DatabaseMemory(int number, GroupStats.Keys keys, long limitBytes, EvictionPolicy policy) {
    /** Returns the databases that have keys or settings, or have had evictions or refusals. */
    public static List<DatabaseMemory> of(Settings settings, List<GroupStats> groups) {
        EvictionSettings eviction = settings(settings);
        List<DatabaseMemory> found = new ArrayList<>();
        for (int i = 0, count = Integer.parseInt(settings.value("databases")); i < count; i++) {
            GroupStats.Keys keys = GroupStats.Keys.NONE;
            for (GroupStats group : groups) {
                keys = keys.plus(group.keys(i));
            }
            if (!keys.equals(GroupStats.Keys.NONE) || eviction.databases().containsKey(i)) {
                found.add(new DatabaseMemory(i, keys, eviction.limitBytes(i), eviction.policy(i)));
            }
        }
        return found;
    }

    static EvictionSettings settings(Settings settings) {
        return EvictionSettings.DEFAULT
                .with("maxmemory-policy", settings.value("maxmemory-policy"))
                .with("database-memory", settings.value("database-memory"));
    }

    /** Returns why a value of {@code database-memory} does not fit the number of databases, or null. */
    public static @Nullable String problem(String value, int databases) {
        return EvictionSettings.DEFAULT.with("database-memory", value).databases().keySet().stream()
                .filter(database -> database >= databases)
                .findFirst()
                .map(database -> "there is no database " + database + ", because 'databases' is " + databases)
                .orElse(null);
    }

    String name() {
        return "db" + number;
    }

    /** Returns whether the database has keys that its policy may evict. */
    public boolean canEvict() {
        return policy.evicts() && (policy.onlyWithExpiry() ? keys.withExpiry() : keys.count()) > 0;
    }

    /** Describes the databases that will soon refuse writes, and limits that the node cannot honor. */
    public static List<String> warnings(List<DatabaseMemory> databases, long maxMemoryBytes) {
        List<String> lines = new ArrayList<>();
        long promised = 0;
        for (DatabaseMemory database : databases) {
            long limit = database.limitBytes;
            if (limit > 0 && !database.canEvict() && database.keys.bytes() > limit / 10 * 9) {
                lines.add("database " + database.number + " uses " + Units.size(database.keys.bytes())
                        + " of its limit of " + Units.size(limit) + " and cannot evict");
            }
            promised += database.policy.evicts() ? 0 : Math.min(limit, Long.MAX_VALUE - promised);
        }
        if (maxMemoryBytes > 0 && promised > maxMemoryBytes) {
            lines.add("the limits of the noeviction databases add up to " + Units.size(promised)
                    + ", which exceeds maxmemory");
        }
        return lines;
    }
}
