package dev.balsa.node.backup;

import dev.balsa.node.backup.store.DamagedException;
import dev.balsa.node.backup.store.Store;
import dev.balsa.node.backup.store.WrongKeyError;
import dev.balsa.proto.error.UserError;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/** The backups in a store, and the change log that follows them. Thread-safe; other writers may share the store. */
public record Archive(Store store) {
    private static final Set<String> OTHER_DIRECTORIES =
            Set.of(Segment.ROOT, LogPiece.FOLDER, UserVersion.FOLDER, "catalog/");

    /**
     * Returns the catalog, including the log of earlier releases, whose files must all be listed.
     *
     * @throws UserError if there is no backup
     */
    public Catalog catalog() throws IOException {
        return nonEmpty(read()).with(LegacyLog.read(store));
    }

    Catalog nonEmpty(Catalog catalog) {
        if (catalog.entries().isEmpty()) {
            throw new UserError("there are no backups in " + store + ": 'balsa backup now' writes one");
        }
        return catalog;
    }

    /**
     * Like {@link #read}, for a cluster that is about to write or prune.
     *
     * @throws UserError if the destination belongs to another cluster or history
     */
    Catalog readAs(Owner owner) throws IOException {
        Catalog catalog = read();
        String objection = catalog.newest()
                .map(newest -> owner.objection(catalog.owner(), newest.end()))
                .orElse(null);
        if (objection != null) {
            throw new UserError(
                    store + " " + objection + ". Nothing is written or deleted there: use a new destination");
        }
        return catalog;
    }

    /** Returns the catalog without the log of earlier releases. Only the newest entries cost requests. */
    Catalog read() throws IOException {
        Map<String, Catalog.Entry> cached = CatalogCache.read(store);
        Catalog found = manifests(cached);
        List<Catalog.Entry> entries = new ArrayList<>();
        for (int i = 0; i < found.entries().size(); i++) {
            Catalog.Entry entry = found.entries().get(i);
            Point anchor = entry.anchor();
            if (cached.containsKey(entry.backup().id())) {
                // The pruning of an earlier release leaves the cache as it is, and may have been interrupted.
                if (!entries.isEmpty() || hasManifest(entry.backup().id())) {
                    entries.add(entry);
                }
            } else if (anchor == null) {
                entries.add(entry);
            } else {
                Route route = Route.find(store, anchor, found.successors(i));
                Segment stranded = route.stranded();
                entries.add(Catalog.Entry.of(
                        entry.backup(), route.periods(), route.joined(), stranded == null ? null : stranded.name()));
            }
        }
        return new Catalog(entries, found.unreadable());
    }

    private boolean hasManifest(String id) throws IOException {
        return store.list(id + "/").stream().anyMatch(item -> item.name().equals(id + Backup.MANIFEST));
    }

    /** Fails if no manifest can be read although there are some, because the destination must not look empty. */
    private Catalog manifests(Map<String, Catalog.Entry> cached) throws IOException {
        List<Catalog.Entry> entries = new ArrayList<>();
        SortedMap<String, String> unreadable = new TreeMap<>();
        for (String id : directories()) {
            try {
                Catalog.Entry entry = cached.get(id);
                entries.add(entry == null ? withoutLog(id) : entry);
            } catch (NoSuchFileException _) {
                // The backup is incomplete, or the directory is none.
            } catch (DamagedException | WrongKeyError e) {
                unreadable.put(id, String.valueOf(e.getMessage()));
            }
        }
        if (entries.isEmpty() && !unreadable.isEmpty()) {
            entries.add(withoutLog(unreadable.lastKey()));
        }
        entries.sort(Comparator.comparingLong(entry -> entry.backup().lineage().order()));
        return new Catalog(entries, unreadable);
    }

    private Catalog.Entry withoutLog(String id) throws IOException {
        Backup backup = Backup.of(id, store.read(id + Backup.MANIFEST));
        return Catalog.Entry.of(backup, backup.recoveryPoint(), null);
    }

    /** Returns the names of the directories that may hold a backup. */
    List<String> directories() throws IOException {
        return store.list("").stream()
                .filter(item -> item.isDirectory() && !OTHER_DIRECTORIES.contains(item.name()))
                .map(item -> item.name().substring(0, item.name().length() - 1))
                .toList();
    }

    /** Returns the segments of an entry that has an anchor. */
    Route route(Catalog catalog, Catalog.Entry entry) throws IOException {
        return Route.find(
                store,
                Objects.requireNonNull(entry.anchor()),
                catalog.successors(catalog.entries().indexOf(entry)));
    }

    /** Deletes a backup. The manifest goes first, so that an interruption leaves no partial backup. */
    void delete(String id) throws IOException {
        for (String file : List.of(Backup.MANIFEST, Backup.CHANGES, Backup.USERS, Backup.DATA)) {
            store.delete(id + file);
        }
    }

    @Override
    public String toString() {
        return store.toString();
    }
}
