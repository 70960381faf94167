package dev.balsa.node;

import dev.balsa.node.metrics.DatabaseStats;
import dev.balsa.node.replica.GroupStats;
import dev.balsa.node.replica.Replica;
import dev.balsa.node.replica.ReplicaRegistry;
import dev.balsa.proxy.metrics.InfoText;
import java.util.List;
import java.util.function.Supplier;

/** A node's part of the INFO figures that only the leaders of the groups know, as an INFO text. Thread-safe. */
record GroupsShare(ReplicaRegistry replicas) implements Supplier<String> {
    @Override
    public String get() {
        List<GroupStats> all = replicas.stream().map(Replica::stats).toList();
        List<GroupStats> led =
                replicas.stream().filter(Replica::isLeader).map(Replica::stats).toList();
        InfoText text = new InfoText();
        text.section("Stats");
        text.field("keyspace_hits", all.stream().mapToLong(GroupStats::hits).sum());
        text.field("keyspace_misses", all.stream().mapToLong(GroupStats::misses).sum());
        text.section("Keyspace");
        for (DatabaseStats database : DatabaseStats.of(led, System.currentTimeMillis())) {
            GroupStats.Keys keys = database.keys();
            text.line(
                    database.name(),
                    line -> line.field("keys", keys.count())
                            .field("expires", keys.withExpiry())
                            .field("avg_ttl", database.meanTtlMillis())
                            .field("subexpiry", keys.withFieldExpiry()));
        }
        return text.toString();
    }
}
