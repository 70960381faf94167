package dev.balsa.node.backup;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * States which moments a destination can restore. Immutable.
 *
 * @param entries the oldest first
 * @param unreadable by ID, why a backup's manifest cannot be read
 */
public record Catalog(List<Entry> entries, SortedMap<String, String> unreadable) {
    static final Catalog EMPTY = new Catalog(List.of(), new TreeMap<>());
    /** A recovery point that lies further in the future was marked by a wrong clock. */
    private static final Duration CLOCK_SKEW_MAX = Duration.ofMinutes(1);

    /**
     * A full backup with the log that follows it.
     *
     * @param periods in the order of the log; the first starts at the backup
     * @param joined whether the log continues with a later entry
     * @param missing names the segment that is missing at the end; empty if none is
     */
    public record Entry(Backup backup, List<Period> periods, boolean joined, String missing) {
        static Entry of(Backup backup, Instant end, @Nullable String stranded) {
            return of(backup, List.of(new Period(backup.recoveryPoint(), end)), false, stranded);
        }

        static Entry of(Backup backup, List<Period> periods, boolean joined, @Nullable String stranded) {
            return new Entry(
                    backup,
                    periods,
                    joined,
                    stranded == null
                            ? ""
                            : "a segment of the log is missing between "
                                    + periods.getLast().to() + " and " + stranded);
        }

        public Instant end() {
            return periods.getLast().to();
        }

        @Nullable
        Point anchor() {
            return backup.lineage().anchor();
        }

        boolean isInFuture() {
            return end().isAfter(Instant.now().plus(CLOCK_SKEW_MAX));
        }

        /**
         * Returns whether this entry has a newer state than a later one. That happens if a backup was taken by hand or
         * finished by a deposed writer while this log went on. The times decide only if the log has grown since.
         */
        private boolean outlasts(Entry later) {
            boolean grown = !end().equals(later.backup.lineage().follows());
            return !joined
                    && grown
                    && (isInFuture() == later.isInFuture() ? end().isAfter(later.end()) : later.isInFuture());
        }
    }

    public List<Backup> backups() {
        return entries.stream().map(Entry::backup).toList();
    }

    /** Returns all moments that can be restored, in time order. */
    public List<Period> periods() {
        List<Period> periods = new ArrayList<>();
        entries.stream()
                .flatMap(entry -> entry.periods.stream())
                .sorted(Comparator.comparing(Period::from))
                .forEach(period -> period.appendTo(periods));
        return periods;
    }

    /** Returns the entry that ends with the newest state. */
    public Optional<Entry> newest() {
        return newest(_ -> true);
    }

    Optional<Entry> newest(Predicate<Entry> among) {
        return entries.stream().filter(among).reduce((earlier, later) -> earlier.outlasts(later) ? earlier : later);
    }

    /** Returns the latest entry that can restore a moment. */
    Optional<Entry> covering(Instant time) {
        return entries.reversed().stream()
                .filter(entry -> entry.periods.stream().anyMatch(period -> period.contains(time)))
                .findFirst();
    }

    /** Returns the points at which the log of an entry can join a later one. */
    List<Point> successors(int entry) {
        Point own = Objects.requireNonNull(entries.get(entry).anchor());
        return entries.stream()
                .skip(entry + 1L)
                .map(Entry::anchor)
                .filter(point ->
                        point != null && point.timeline().equals(own.timeline()) && point.number() >= own.number())
                .toList();
    }

    /** Adds the moments that the log of an earlier release covers. */
    Catalog with(LegacyLog log) {
        return new Catalog(
                entries.stream()
                        .map(entry -> entry.anchor() == null ? log.entry(entry.backup) : entry)
                        .toList(),
                unreadable);
    }

    /** Returns the owner of the newest backup, or of the newest one with a cluster ID if there is any. */
    Owner owner() {
        return entries.stream()
                .map(entry -> entry.backup.lineage().owner())
                .reduce(
                        Owner.UNKNOWN,
                        (earlier, later) ->
                                later.cluster().isEmpty() && !earlier.cluster().isEmpty()
                                                || later.cluster().equals(earlier.cluster())
                                                        && later.generation() < earlier.generation()
                                        ? earlier
                                        : later);
    }
}
