package dev.balsa.node.aof;

import dev.balsa.node.engine.DataDigest;
import dev.balsa.node.engine.Keyspace;
import dev.balsa.node.engine.Snapshot;
import dev.balsa.node.engine.rdb.RdbSaveOptions;
import dev.balsa.node.engine.rdb.RdbWriter;
import dev.balsa.node.state.ReplicaState;
import dev.balsa.proto.search.Catalog;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Redis data that is staged in this process for an import. Nothing is sent to the groups until all of it has
 * been read, so an unusable file changes nothing. Owned by one thread.
 */
public final class Staging implements AutoCloseable {

    private final RedisData data;
    private final Keyspace keyspace;
    private final Snapshot view;

    private Staging(RedisData data, Keyspace keyspace) {
        this(data, keyspace, keyspace.snapshot());
    }

    private Staging(RedisData data, Keyspace keyspace, Snapshot view) {
        this.data = data;
        this.keyspace = keyspace;
        this.view = view;
    }

    /** Reads all data, without the keys that have expired. */
    public static Staging load(RedisData data, RedisData.Listener listener) throws IOException {
        return at(data, listener, System.currentTimeMillis());
    }

    /** Like {@link #load}, but a large dump is only verified, and read again later, with its expired keys. */
    public static Staging streaming(RedisData data, RedisData.Listener listener) throws IOException {
        Keyspace keyspace = Overflow.keyspaceFor(data.place());
        Snapshot view = null;
        try {
            view = data.viewOfLargeDump(keyspace, listener);
            return view == null ? load(data, listener) : new Staging(data, keyspace, view);
        } finally {
            if (view == null) {
                keyspace.close();
            }
        }
    }

    /** Like {@link #load}, but expiry is evaluated at the given time. */
    public static Staging at(RedisData data, RedisData.Listener listener, long now) throws IOException {
        Keyspace keyspace = Overflow.keyspaceFor(data.place());
        boolean loaded = false;
        try {
            data.load(keyspace, listener);
            keyspace.time(now, now);
            while (keyspace.nextExpiryMillis() <= now) {
                keyspace.removeDue(Integer.MAX_VALUE);
            }
            Staging staging = new Staging(data, keyspace);
            loaded = true;
            return staging;
        } finally {
            if (!loaded) {
                keyspace.close();
            }
        }
    }

    /**
     * Reads all data including expired keys, because their source may have extended the TTL since. For a dump followed
     * by changes, only the changed keys are held in memory.
     */
    public static Staging whole(RedisData data, RedisData.Listener listener) throws IOException {
        Path base = data.base();
        NamedKeys named = base == null ? null : NamedKeys.in(data.changes().files());
        Keyspace keyspace = Overflow.keyspaceFor(data.place());
        boolean loaded = false;
        try {
            if (base != null && named != null) {
                Staging passing =
                        new Staging(data, keyspace, new PassingView(base, named, data.changes(), keyspace, listener));
                loaded = true;
                return passing;
            }
            data.load(keyspace, listener);
            keyspace.time(0, 0);
            Staging staging = new Staging(data, keyspace);
            loaded = true;
            return staging;
        } finally {
            if (!loaded) {
                keyspace.close();
            }
        }
    }

    /** Returns a copy of the matching keys, without functions. Consumes the view, like {@link #forEach}. */
    public Staging matching(Predicate<byte[]> keys) {
        Keyspace matches = Overflow.keyspaceFor(data.place());
        try {
            matches.timeOfLoading(0);
            ReplicaState state = new ReplicaState(matches);
            forEach((database, entry) -> {
                if (keys.test(entry.key())) {
                    PassingView.hold(state, database, entry);
                }
            });
            return new Staging(data, matches);
        } catch (RuntimeException e) {
            matches.close();
            throw e;
        }
    }

    /** Returns whether the data was read from append-only files. */
    public boolean isAppendOnly() {
        return data.isAppendOnly();
    }

    public long keys() {
        long keys = 0;
        for (int i = 0; i < view.databases(); i++) {
            keys += view.size(i);
        }
        return keys;
    }

    /** Returns the highest database that has keys. */
    public int highestDatabase() {
        int highest = view.databases() - 1;
        while (highest > 0 && view.size(highest) == 0) {
            highest--;
        }
        return highest;
    }

    /** @throws IOException if there are keys in a database beyond this count */
    public void fitsInto(int databases) throws IOException {
        int highest = highestDatabase();
        if (highest >= databases) {
            throw new IOException(data + " has keys in database " + highest + ", but only " + databases
                    + " databases are configured: set 'databases " + (highest + 1) + "' in the configuration");
        }
    }

    /** Returns the source code of the function libraries. */
    public Collection<byte[]> libraries() {
        return view.libraries().values();
    }

    /** Returns the definitions of the search indexes. */
    public Catalog catalog() {
        return Catalog.of(view.indexDefinitions());
    }

    /** Visits all keys, database by database. May be called once. */
    public void forEach(Snapshot.Visitor visitor) {
        view.forEach(visitor);
    }

    /** Returns a digest of the keys and values. Consumes the view, like {@link #forEach}. */
    public String digest() {
        return DataDigest.of(view).toString();
    }

    /** Visits the digest of each key and library as a Redis replica would have it. Consumes the view. */
    public void forEachDigest(boolean exact, Consumer<KeyDigest> visitor) {
        ContentDigest.forEachReplicated(view, exact, visitor);
    }

    /** Returns the digest of each key and function library, by name. Consumes the view, like {@link #forEach}. */
    public Map<String, ContentDigest> contentsByKey() {
        return ContentDigest.byKey(view);
    }

    /** Writes all keys to an RDB file. Consumes the view, like {@link #forEach}. */
    public void save(Path file) throws IOException {
        RdbWriter.save(view, file, RdbSaveOptions.plain(System.currentTimeMillis() / 1000, keyspace.usedBytes()));
    }

    /** Returns the number of keys and their source. */
    @Override
    public String toString() {
        return (keys() == 1 ? "1 key" : keys() + " keys") + " from " + data;
    }

    @Override
    public void close() {
        view.close();
        keyspace.close();
    }
}
