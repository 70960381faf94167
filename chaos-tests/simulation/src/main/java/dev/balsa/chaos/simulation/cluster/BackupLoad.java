package dev.balsa.chaos.simulation.cluster;

import dev.balsa.chaos.simulation.trial.Progress;
import dev.balsa.chaos.simulation.watch.Violation;
import dev.balsa.node.aof.RedisData;
import dev.balsa.node.aof.Staging;
import dev.balsa.node.backup.Archive;
import dev.balsa.node.backup.Period;
import dev.balsa.node.backup.Restoration;
import dev.balsa.node.backup.store.Stores;
import dev.balsa.node.files.Directories;
import dev.balsa.proto.error.UserError;
import dev.balsa.proto.resp.RespReply;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Clients that each write a chain of keys, one link after the other, while the cluster is backed up. The links lie in
 * all groups, and some are pairs that one MSET writes. At every recovery point, a restored chain must have no gap and
 * no half of a pair, and the last recovery point must have all of it.
 */
final class BackupLoad extends Sessions {
    private static final int POINTS_MAX = 6;
    private static final int ARCHIVE_SECONDS = 120;

    /** The number of acknowledged links of each client. */
    private final Map<String, Integer> lengths = new TreeMap<>();

    BackupLoad(Plan plan, Cluster cluster) {
        super(plan, cluster);
    }

    static List<String> directives() {
        return List.of("backup-to $BACKUPS");
    }

    private static List<String> keys(String client, int link) {
        return Stream.of("a", "b")
                .limit(1 + link % 2)
                .map(half -> "chain:" + client + ":" + link + half)
                .toList();
    }

    @Override
    void converse(String client) throws IOException, InterruptedException {
        try (Session session = connect(any(cluster.servers()), Server.PORT, client)) {
            while (proceed()) {
                List<String> command = new ArrayList<>(List.of("MSET"));
                keys(client, lengths.getOrDefault(client, 0)).forEach(key -> command.addAll(List.of(key, "1")));
                if (session.call(List.of(command)).getFirst() instanceof RespReply.Simple) {
                    lengths.merge(client, 1, Integer::sum);
                }
            }
        }
    }

    @Override
    public void check() throws IOException, InterruptedException {

        Archive archive = new Archive(Stores.at(cluster.backups().toString(), ""));
        Progress.await("the backup must get every write", ARCHIVE_SECONDS, 1_000, () -> missing(archive));
        List<Period> periods = archive.catalog().periods();
        for (int i = 0; i < POINTS_MAX; i++) {
            Period period = any(periods);
            long span = Duration.between(period.from(), period.to()).toMillis();
            var _ = restoredLengths(archive, period.from().plusMillis(random.nextLong(Math.max(0, span) + 1)));
        }
    }

    private String missing(Archive archive) {
        try {
            Map<String, Integer> restored = restoredLengths(archive, Instant.MAX);
            return lengths.keySet().stream()
                            .allMatch(client -> restored.getOrDefault(client, 0) >= lengths.getOrDefault(client, 0))
                    ? ""
                    : "it has " + restored + " of " + lengths;
        } catch (IOException | UserError | NoSuchElementException e) {
            return "it cannot be restored: " + e.getMessage();
        }
    }

    private Map<String, Integer> restoredLengths(Archive archive, Instant point) throws IOException {
        Path directory = Files.createDirectories(cluster.backups().resolveSibling("restored"));
        Instant found = Restoration.fetch(archive, new Restoration.RestoreTarget("", point, ""), directory)
                .moment();
        Set<String> keys = new TreeSet<>();
        try (Staging staging = Staging.at(RedisData.at(directory), RedisData.Listener.NONE, 0)) {
            staging.contentsByKey().keySet().stream()
                    .filter(key -> key.startsWith("db 0 chain:"))
                    .forEach(key -> keys.add(key.substring("db 0 ".length())));
        } finally {
            Directories.remove(directory);
        }
        Map<String, Integer> restored = new TreeMap<>();
        for (String client : lengths.keySet()) {
            int length = 0;
            while (keys.containsAll(keys(client, length))) {
                keys(client, length++).forEach(keys::remove);
            }
            restored.put(client, length);
        }
        keys.removeIf(key -> !lengths.containsKey(key.split(":", -1)[1]));
        if (!keys.isEmpty()) {
            throw new Violation("backup: the recovery point " + found + " is no consistent cut: it has the first "
                    + restored + " links, and then " + Session.shown(keys));
        }
        return restored;
    }
}
