package dev.balsa.chaos.simulation.watch;

import dev.balsa.node.aof.ContentDigest;
import dev.balsa.node.aof.KeyDigest;
import dev.balsa.node.engine.Database;
import dev.balsa.node.engine.EntryView;
import dev.balsa.node.engine.Keyspace;
import dev.balsa.node.state.ReplicaState;
import dev.balsa.proto.slot.Slots;
import java.io.IOError;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** The keys of some slots at one entry, by database and name. */
record SlotContents(SortedMap<String, Key> keys) {
    private static final Method HASH = hashMethod();

    /** @param changesMillis the time at which the key or one of its fields expires */
    record Key(long hash, long changesMillis) {}

    /** Also checks that the group shows no key of another group's slots. */
    static SlotContents of(ReplicaState state, BitSet slots) {
        Keyspace keyspace = state.keyspace();
        BitSet own = state.slots().heldOrLeaving();
        SortedMap<String, Key> keys = new TreeMap<>();
        for (int index = 0; index < keyspace.databases(); index++) {
            Database database = keyspace.database(index);
            List<Long> references = new ArrayList<>();
            if (database.size() > 0) {
                long cursor = 0;
                do {
                    cursor = database.scan(cursor, Integer.MAX_VALUE, references::add);
                } while (cursor != 0);
            }
            for (long reference : references) {
                byte[] key = database.key(reference);
                int slot = Slots.slot(key, 0, key.length);
                String name = "'" + KeyDigest.shown(key) + "' in database " + index;
                if (!own.get(slot)) {
                    Violation.report("a group lists the key " + name + ", whose slot it does not own");
                } else if (slots.get(slot)) {
                    long expiry = keyspace.nextExpiryMillis(index, key, 0, key.length);
                    long changesMillis = expiry == 0 ? Long.MAX_VALUE : expiry;
                    Entries.visit(
                            keyspace,
                            database,
                            reference,
                            entry -> keys.put(name, new Key(hash(key, entry, keyspace.logMillis()), changesMillis)));
                }
            }
        }
        return new SlotContents(keys);
    }

    /** Returns a key in which a copy differs, and which no expiry has changed up to that time. */
    Optional<String> difference(SlotContents copy, long millis) {
        SortedMap<String, Key> all = new TreeMap<>(copy.keys);
        all.putAll(keys);
        all.values().removeIf(key -> key.changesMillis <= millis);
        return all.keySet().stream()
                .filter(name -> !Objects.equals(hashOf(name), copy.hashOf(name)))
                .findFirst();
    }

    private Optional<Long> hashOf(String name) {
        return Optional.ofNullable(keys.get(name)).map(Key::hash);
    }

    /** The public methods of the digest need a view of the keyspace, which a snapshot may be using. */
    private static Method hashMethod() {
        try {
            Method method = ContentDigest.class.getDeclaredMethod(
                    "hash", int.class, byte[].class, EntryView.class, boolean.class, long.class);
            method.setAccessible(true);
            return method;
        } catch (NoSuchMethodException e) {
            throw new IllegalStateException(e);
        }
    }

    private static long hash(byte[] key, EntryView entry, long nowMillis) {
        try {
            return (long) HASH.invoke(null, 0, key, entry, true, nowMillis);
        } catch (ReflectiveOperationException e) {
            if (e.getCause() instanceof IOError damage) {
                throw damage;
            }
            throw new IllegalStateException(e);
        }
    }
}
