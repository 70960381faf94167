package dev.balsa.node;

import dev.balsa.node.replica.GroupStats;
import dev.balsa.node.replica.Replica;
import dev.balsa.node.replica.ReplicaRegistry;
import dev.balsa.proxy.metrics.InfoText;
import java.util.List;
import java.util.function.Supplier;

/** A node's part of the INFO figures that only the leaders of the groups know, as an INFO text. Thread-safe. */
record GroupsShare(ReplicaRegistry replicas, int databases) implements Supplier<String> {
    @Override
    public String get() {
        List<GroupStats> all = replicas.stream().map(Replica::stats).toList();
        List<GroupStats> led = replicas.stream().filter(Replica::isLeader).map(Replica::stats).toList();
        InfoText text = new InfoText();
        text.section("Stats");
        text.field("keyspace_hits", all.stream().mapToLong(GroupStats::hits).sum());
        text.field("keyspace_misses", all.stream().mapToLong(GroupStats::misses).sum());
        text.section("Keyspace");
        for (int i = 0; i < databases; i++) {
            int database = i;
            List<GroupStats.Keys> keys = led.stream().map(group -> group.keys(database)).toList();
            if (keys.stream().anyMatch(some -> some.count() > 0)) {
                text.line("db" + i, line -> line.field("keys", keys.stream().mapToLong(GroupStats.Keys::count).sum())
                        .field("expires", keys.stream().mapToLong(GroupStats.Keys::withExpiry).sum())
                        .field("avg_ttl", 0)
                        .field("subexpiry", keys.stream().mapToLong(GroupStats.Keys::withFieldExpiry).sum()));
            }
        }
        return text.toString();
    }
}
