package dev.balsa.node.backup;

import dev.balsa.node.backup.store.Store;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.function.LongFunction;

/** Adds the manifests and the merged segments of earlier days to a destination, without their data. */
public final class SyntheticHistory {
    private static final long BACKUP_SECONDS = Duration.ofHours(6).toSeconds();

    private SyntheticHistory() {}

    public static void add(Store store, int days) throws IOException {
        Archive archive = new Archive(store);
        Backup real = archive.read().backups().getFirst();
        Instant start = real.recoveryPoint().minus(Duration.ofDays(days + 1L));
        LongFunction<Point> point = number -> new Point("ab", number, 1, start.plusSeconds(number));
        long seconds = Duration.ofDays(days).toSeconds();
        for (long second = 0; second < seconds; second += Segment.POINTS_PER_DIRECTORY) {
            store.put(
                    new Segment(point.apply(second), point.apply(second + Segment.POINTS_PER_DIRECTORY), true).name(),
                    _ -> {});
        }
        for (long second = 1; second < seconds; second += BACKUP_SECONDS) {
            Instant time = start.plusSeconds(second);
            Backup backup = new Backup(
                    BackupRun.stamp(time) + "-0000",
                    time,
                    "0",
                    0,
                    0,
                    real.data(),
                    real.changes(),
                    real.users(),
                    Backup.REVISION,
                    new Backup.Lineage(real.lineage().owner(), time.toEpochMilli(), time, point.apply(second), ""));
            store.put(backup.id() + Backup.MANIFEST, into -> into.write(backup.manifest()));
        }
        CatalogCache.write(store, archive.read().entries());
    }
}
