package dev.balsa.node.metrics;

import dev.balsa.node.replica.GroupStats;
import java.util.ArrayList;
import java.util.List;

/**
 * One line of the INFO section Keyspace: a database, over several groups.
 *
 * @param meanTtlMillis an estimate of the mean TTL of the keys that have one
 */
public record DatabaseStats(String name, GroupStats.Keys keys, long meanTtlMillis) {
    /** Returns the non-empty databases. */
    public static List<DatabaseStats> of(List<GroupStats> groups, long nowMillis) {
        List<DatabaseStats> found = new ArrayList<>();
        int databases =
                groups.stream().mapToInt(group -> group.keys().size()).max().orElse(0);
        for (int i = 0; i < databases; i++) {
            GroupStats.Keys keys = GroupStats.Keys.NONE;
            for (GroupStats group : groups) {
                keys = keys.plus(group.keys(i));
            }
            if (keys.count() > 0) {
                found.add(new DatabaseStats("db" + i, keys, keys.meanTtlMillis(nowMillis)));
            }
        }
        return found;
    }
}
