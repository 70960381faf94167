package dev.balsa.node.backup;

import dev.balsa.node.backup.store.DamagedException;
import dev.balsa.node.backup.store.Store;
import dev.balsa.node.backup.store.WrongKeyError;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The file with the catalog entries that no longer change, one per line. It only saves requests: if it is stale, damaged
 * or missing, the entries are read from the backups. Stateless.
 */
final class CatalogCache {
    static final String NAME = "catalog/entries";
    /** A late upload can still change the routes of this many of the newest logs. */
    private static final int OPEN_LOGS = 3;

    private static final int FIRST_FIELD = 4;

    private CatalogCache() {}

    /** Returns the entries by ID. */
    static Map<String, Catalog.Entry> read(Store store) throws IOException {
        try {
            Map<String, Catalog.Entry> entries = new HashMap<>();
            for (String line :
                    ChecksummedText.decode(NAME, store.read(NAME)).lines().toList()) {
                List<String> cells = List.of(line.split("\t", -1));
                entries.put(
                        cells.getFirst(),
                        new Catalog.Entry(
                                Backup.of(cells.getFirst(), cells.subList(FIRST_FIELD, cells.size())),
                                Stream.of(cells.get(1).split(" ", -1))
                                        .map(CatalogCache::period)
                                        .toList(),
                                Boolean.parseBoolean(cells.get(2)),
                                cells.get(3)));
            }
            return entries;
        } catch (NoSuchFileException | DamagedException | WrongKeyError _) {
            return Map.of();
        }
    }

    private static Period period(String text) {
        String[] ends = text.split("-", -1);
        return new Period(Instant.ofEpochMilli(Long.parseLong(ends[0])), Instant.ofEpochMilli(Long.parseLong(ends[1])));
    }

    static void write(Store store, List<Catalog.Entry> entries) throws IOException {
        List<Catalog.Entry> open = entries.reversed().stream()
                .filter(entry -> entry.anchor() != null)
                .limit(OPEN_LOGS)
                .toList();
        String text = entries.stream()
                .filter(entry ->
                        !open.contains(entry) && Store.isOwn(entry.backup().id() + "/"))
                .map(CatalogCache::line)
                .collect(Collectors.joining());
        store.put(NAME, into -> into.write(ChecksummedText.encode(text)));
    }

    private static String line(Catalog.Entry entry) {
        String periods = entry.periods().stream()
                .map(period -> period.from().toEpochMilli() + "-" + period.to().toEpochMilli())
                .collect(Collectors.joining(" "));
        return String.join(
                        "\t",
                        entry.backup().id(),
                        periods,
                        Boolean.toString(entry.joined()),
                        entry.missing(),
                        String.join("\t", entry.backup().fields()))
                + "\n";
    }
}
