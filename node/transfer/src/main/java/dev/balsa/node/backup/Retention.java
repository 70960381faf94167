package dev.balsa.node.backup;

import dev.balsa.node.backup.store.Store;
import java.io.IOException;
import java.time.Instant;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Deletes the files that no moment since a time needs. The newest state is always kept. Each step can be repeated. */
public record Retention(Archive archive, Instant since) {
    /** Returns the number of backups that were deleted. */
    public int prune(Owner owner) throws IOException {
        Store store = archive.store();
        Catalog catalog = archive.readAs(owner);
        if (catalog.entries().isEmpty()) {
            return 0;
        }
        Set<String> obsolete = obsolete(catalog.with(LegacyLog.outline(store)), owner);
        List<Catalog.Entry> kept = catalog.entries().stream()
                .filter(entry -> !obsolete.contains(entry.backup().id()))
                .toList();
        CatalogCache.write(store, kept);
        for (String id : obsolete) {
            archive.delete(id);
        }
        // Without its key, a backup does not tell which files it needs.
        if (catalog.unreadable().isEmpty()) {
            List<Backup> backups = kept.stream().map(Catalog.Entry::backup).toList();
            Instant oldest = Stream.concat(backups.stream().map(Backup::recoveryPoint), Stream.of(since))
                    .min(Comparator.naturalOrder())
                    .orElseThrow();
            pruneLog(kept, oldest);
            LegacyLog.prune(store, backups, oldest);
            pruneIncomplete(backups, oldest.minus(Store.ABANDONED));
        }
        store.tidy();
        return obsolete.size();
    }

    private Set<String> obsolete(Catalog catalog, Owner owner) {
        Catalog.Entry newest = catalog.newest().orElseThrow();
        Catalog.Entry needed = catalog.covering(since)
                .or(() -> catalog.newest(entry -> !entry.end().isAfter(since)))
                .orElse(catalog.entries().getFirst());
        return catalog.entries().stream()
                .takeWhile(entry -> !entry.equals(needed) && !entry.equals(newest))
                .filter(entry -> entry.periods().stream()
                        .allMatch(period -> period.to().isBefore(since)
                                || needed.periods().stream()
                                        .anyMatch(kept -> kept.contains(since) && kept.contains(period.to()))))
                .map(Catalog.Entry::backup)
                .filter(backup -> List.of("", owner.cluster())
                        .contains(backup.lineage().owner().cluster()))
                .map(Backup::id)
                .collect(Collectors.toCollection(LinkedHashSet::new));
    }

    /** A timeline without a backup may be new, so only its old segments are deleted. */
    private void pruneLog(List<Catalog.Entry> kept, Instant oldest) throws IOException {
        Store store = archive.store();
        Map<String, Long> firstNeeded = kept.stream()
                .map(Catalog.Entry::anchor)
                .filter(Objects::nonNull)
                .collect(Collectors.toMap(point -> Segment.ROOT + point.timeline() + "/", Point::number, Math::min));
        for (Store.Item timeline : store.list(Segment.ROOT)) {
            Long first = firstNeeded.get(timeline.name());
            for (Store.Item directory : timeline.isDirectory() ? store.list(timeline.name()) : List.<Store.Item>of()) {
                String number = directory.name().substring(timeline.name().length());
                if (number.matches("[0-9]{1,12}/")
                        && (first == null
                                || Long.parseLong(number.replace("/", "")) * Segment.POINTS_PER_DIRECTORY < first)) {
                    for (Segment segment :
                            Route.segments(store, directory.name()).keySet()) {
                        // The segment that ends at a backup has the position from which the log continues.
                        if (first == null
                                ? segment.to().time().isBefore(oldest)
                                : segment.to().number() < first) {
                            store.delete(segment.name());
                        }
                    }
                }
            }
        }
    }

    private void pruneIncomplete(List<Backup> kept, Instant before) throws IOException {
        Set<String> complete = kept.stream().map(Backup::id).collect(Collectors.toSet());
        for (String id : archive.directories()) {
            if (!complete.contains(id) && Store.isOwn(id + "/") && id.compareTo(BackupRun.stamp(before)) < 0) {
                archive.delete(id);
            }
        }
    }
}
