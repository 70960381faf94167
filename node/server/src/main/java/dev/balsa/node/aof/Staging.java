package dev.balsa.node.aof;

import dev.balsa.node.engine.DataDigest;
import dev.balsa.node.engine.Keyspace;
import dev.balsa.node.engine.Snapshot;
import dev.balsa.node.engine.rdb.RdbSaveOptions;
import dev.balsa.node.engine.rdb.RdbWriter;
import dev.balsa.node.state.ReplicaState;
import java.io.IOException;
import java.lang.foreign.ValueLayout;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The data of a Redis in this process's memory, on its way to the groups. Nothing reaches them before all of it was
 * read, so a file that cannot be taken over changes nothing. Owned by one thread.
 */
public final class Staging implements AutoCloseable {
    private static final int DATABASES = 16_384;
    private static final long ARENA_BYTES = 32L << 30;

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

    /** Reads everything. What died of its deadline is left out. */
    public static Staging load(RedisData data, RedisData.Listener listener) throws IOException {
        return at(data, listener, System.currentTimeMillis());
    }

    /** As {@link #load}, with what has died by another time. */
    public static Staging at(RedisData data, RedisData.Listener listener, long now) throws IOException {
        Keyspace keyspace = new Keyspace(DATABASES, ARENA_BYTES);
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
     * Reads everything, also what is due: whoever wrote it may have prolonged it since. Of a dump with changes behind
     * it, only keys that change need memory.
     */
    public static Staging whole(RedisData data, RedisData.Listener listener) throws IOException {
        Path base = data.base();
        NamedKeys named = base == null ? null : NamedKeys.in(data.changes().files());
        Keyspace keyspace = new Keyspace(DATABASES, ARENA_BYTES);
        boolean loaded = false;
        try {
            if (base != null && named != null) {
                Staging passing = new Staging(data, keyspace,
                        new PassingView(base, named, data.changes(), keyspace, listener));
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

    /** Returns a copy of the keys that match, without functions. Instead of {@link #forEach}. */
    public Staging matching(Predicate<byte[]> keys) {
        Keyspace matches = new Keyspace(DATABASES, ARENA_BYTES);
        try {
            matches.timeOfLoading(0);
            ReplicaState state = new ReplicaState(matches);
            forEach((database, entry) -> {
                if (keys.test(entry.segment().asSlice(entry.keyOffset(), entry.keyLength())
                        .toArray(ValueLayout.JAVA_BYTE))) {
                    PassingView.hold(state, database, entry);
                }
            });
            return new Staging(data, matches);
        } catch (RuntimeException e) {
            matches.close();
            throw e;
        }
    }

    /** Whether it was read from appendonly files. */
    public boolean isAppendOnly() {
        return data.isAppendOnly();
    }

    /** How many keys there are. */
    public long keys() {
        long keys = 0;
        for (int i = 0; i < view.databases(); i++) {
            keys += view.size(i);
        }
        return keys;
    }

    /** The highest database that has keys. */
    public int highestDatabase() {
        int highest = view.databases() - 1;
        while (highest > 0 && view.size(highest) == 0) {
            highest--;
        }
        return highest;
    }

    /** @throws IOException if there are keys in databases beyond so many */
    public void fitsInto(int databases) throws IOException {
        int highest = highestDatabase();
        if (highest >= databases) {
            throw new IOException(data + " has keys in database " + highest + ", and there are " + databases
                    + " databases here: say 'databases " + (highest + 1) + "' in the configuration");
        }
    }

    /** The codes of the libraries of functions. */
    public Collection<byte[]> libraries() {
        return view.libraries().values();
    }

    /** Visits all keys, database by database. May be called once. */
    public void forEach(Snapshot.Visitor visitor) {
        view.forEach(visitor);
    }

    /** The same for the same keys and values. Instead of {@link #forEach}. */
    public String digest() {
        return DataDigest.of(view).toString();
    }

    /** Visits what a replica of Redis would have of each key and library. Instead of {@link #forEach}. */
    public void forEachDigest(boolean exact, Consumer<KeyDigest> visitor) {
        ContentDigest.forEachReplicated(view, exact, visitor);
    }

    /** Returns the digest of each key and each function library, by name. Instead of {@link #forEach}. */
    public Map<String, ContentDigest> contentsByKey() {
        return ContentDigest.byKey(view);
    }

    /** Writes all keys as a file that Redis loads. Instead of {@link #forEach}. */
    public void save(Path file) throws IOException {
        RdbWriter.save(view, file, RdbSaveOptions.plain(System.currentTimeMillis() / 1000, keyspace.usedBytes()));
    }

    /** How many keys, and from where. */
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
