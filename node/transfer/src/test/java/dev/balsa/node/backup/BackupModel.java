package dev.balsa.node.backup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.node.aof.RedisData;
import dev.balsa.node.backup.origin.ClusterOrigin;
import dev.balsa.node.engine.Database;
import dev.balsa.node.engine.Keyspace;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Drives the real writer, a second at a time, between a {@link ModelCluster} and a {@link MemoryStore}. */
final class BackupModel {
    final ModelCluster cluster;
    final MemoryStore store;
    final List<String> lines = new ArrayList<>();
    ContinuousBackup writer;
    int leader;

    private final Random random;
    private final Path restored;
    private final ContinuousBackup.Plan plan;
    private ClusterOrigin origin;

    BackupModel(Random random, Path directory, Duration every, @Nullable Duration keep) throws IOException {
        this.random = random;
        restored = Files.createDirectories(directory.resolve("restored"));
        plan = new ContinuousBackup.Plan(every, keep, true);
        cluster = new ModelCluster(random, directory);
        store = new MemoryStore(random);
        elect(0);
    }

    Instant now() {
        return Instant.ofEpochMilli(cluster.millis);
    }

    final void elect(int node) {
        leader = node;
        origin = new ClusterOrigin(cluster.nodes.get(node), cluster.nodes.get(node).marks);
        writer = new ContinuousBackup(
                origin,
                new Archive(store),
                plan,
                new ContinuousBackup.Environment(this::now, random, lines::add, lines::add));
    }

    Origin origin() {
        return origin;
    }

    void second() throws IOException {
        cluster.millis += 1_000;
        var _ = origin.mark();
        writer.archiveChanges();
        writer.maintain();
    }

    /** Lets time pass, with a write in each second. */
    void busy(int seconds) throws IOException {
        for (int i = 0; i < seconds; i++) {
            cluster.write();
            second();
        }
    }

    void idle(int seconds) throws IOException {
        for (int i = 0; i < seconds; i++) {
            second();
        }
    }

    Catalog catalog() throws IOException {
        return new Archive(store.copy()).catalog();
    }

    /** Restores a moment, and asserts that the result is the state of the cluster at the time that it states. */
    Restoration.Result restore(Instant time) throws IOException {
        Restoration.Result result =
                Restoration.fetch(new Archive(store.copy()), new Restoration.RestoreTarget("", time, ""), restored);
        Map<Integer, Long> values = new TreeMap<>();
        try (Keyspace keyspace = new Keyspace(1, 1L << 30)) {
            RedisData.at(restored).load(keyspace, problem -> {
                throw new AssertionError(problem);
            });
            Database database = keyspace.database(0);
            for (int key = 0; key < ModelCluster.KEYS; key++) {
                byte[] name = Integer.toString(key).getBytes(StandardCharsets.US_ASCII);
                long ref = database.find(name, 0, name.length);
                if (ref != Keyspace.MISSING) {
                    values.put(key, database.integer(ref));
                }
            }
        }
        assertThat(new ModelCluster.State(values, Objects.requireNonNull(result.users())))
                .as("the state as of %s", result.moment())
                .isEqualTo(cluster.history
                        .floorEntry(result.moment().toEpochMilli())
                        .getValue());
        if (!time.equals(Instant.MAX)) {
            assertThat(result.moment()).isBetween(time.minusSeconds(5), time);
        }
        return result;
    }
}
