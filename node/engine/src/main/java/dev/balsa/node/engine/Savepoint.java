package dev.balsa.node.engine;

import dev.balsa.node.engine.memory.BeforeImages;
import dev.balsa.node.engine.memory.RefMap;
import dev.balsa.node.engine.value.LargeValue;
import dev.balsa.node.engine.value.ValueUndo;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/*
 * While a savepoint is open, the blob of a key is replaced instead of overwritten, and nothing older is freed. One map
 * says what has happened to the blobs of keys, and ValueUndo does the same for the blobs of large values:
 *
 *                                                                  release     rollback
 *     new       allocated since the savepoint, and in a table      stays       unlinked and freed
 *     edited    older, and in its table, but its value changed     stays       unlinked, restored and linked again
 *     retired   older, and replaced or removed                     freed       linked again
 *
 * The tables and the TTL indexes are changed in place, and a rollback repairs them key by key. A flush keeps the storage
 * of its database aside. Both endings therefore take time in proportion to the changes, not to the data.
 */
/**
 * Makes a sequence of commands revocable: {@link #open}, the commands, and then {@link #end}.
 * The observer and the listener of the keyspace undo what they have derived from the commands. No snapshot may be opened
 * and no background work may run meanwhile, and savepoints do not nest. Owned by the engine thread.
 */
public final class Savepoint {
    // A tag has one of these states, and above it the number of the key's storage.
    private static final int NEW = 0;
    private static final int EDITED = 1;
    private static final int RETIRED = 2;
    private static final int STATE_BITS = 2;

    /** A smaller blob is copied as quickly as a range of it is saved. */
    private static final int IN_PLACE_MIN_BYTES = 256;

    private final Keyspace keyspace;
    private final ValueUndo values;
    private final RefMap keys;
    private final DroppedQueue dropped;
    private final RefMap.Visitor freeRetired = this::freeIfRetired;

    /** The databases whose keys have changed. A database has a further element after each flush. */
    private final List<Changed> changed = new ArrayList<>();

    /** The databases in their order before the first swap. */
    private Database @Nullable [] order;

    private byte[] indexDefinitions = {};
    private boolean open;

    private static final class Changed {
        final KeyPlaces database;

        /** Null while the database has that storage. */
        KeyPlaces.@Nullable Storage storage;

        Changed(KeyPlaces database) {
            this.database = database;
        }
    }

    Savepoint(Keyspace keyspace) {
        this.keyspace = keyspace;
        values = keyspace.space().undo();
        keys = new RefMap(keyspace.slabs());
        dropped = new DroppedQueue(keyspace.slabs(), keyspace.space());
    }

    public boolean isOpen() {
        return open;
    }

    /** Takes constant time, and invalidates references. */
    public void open() {
        if (open) {
            throw new IllegalStateException("A savepoint is open");
        }
        keyspace.tier().settle(0);
        open = true;
        indexDefinitions = keyspace.indexDefinitions();
        values.open();
        keyspace.account().savepoint();
        keyspace.large().savepoint();
        KeyChanges changes = keyspace.changes();
        if (changes != null) {
            changes.savepoint();
        }
        keyspace.observer().savepoint();
        keyspace.listener().savepoint();
    }

    /** Ends the savepoint. This does nothing if the keyspace has been closed meanwhile. */
    public void end(boolean rollsBack) {
        if (!keyspace.space().memory().scope().isAlive()) {
            return;
        }
        if (rollsBack) {
            rollBack();
        } else {
            release();
        }
    }

    /** Keeps the changes. */
    private void release() {
        stop();
        keys.forEach(freeRetired);
        keyspace.large().release();
        keyspace.tier().endSavepoint(false);
        values.release();
        dropped.transferTo(keyspace.dropped());
        for (int i = 0; i < changed.size(); i++) {
            KeyPlaces.Storage flushed = changed.get(i).storage;
            if (flushed != null) {
                keyspace.drop(flushed);
            }
        }
        clear();
        keyspace.observer().released();
    }

    /** Undoes the changes, including the removal of expired keys. */
    private void rollBack() {
        stop();
        boolean replaced = detachStorage() || order != null;
        forEachKey(RETIRED, KeyPlaces::unlink);
        values.images().restore();
        keyspace.large().rollBack();
        forEachKey(NEW, KeyPlaces::restore);
        restoreDatabases();
        keyspace.tier().endSavepoint(true);
        values.rollBack();
        dropped.forget();
        keyspace.account().rollBack();
        keyspace.indexDefinitions(indexDefinitions);
        keyspace.observer().rolledBack(replaced);
        keyspace.listener().rolledBack();
        reportKeys();
        clear();
    }

    private void stop() {
        keyspace.tier().settle(0);
        values.stop();
        open = false;
    }

    private void clear() {
        keys.clear();
        for (int i = 0; i < changed.size(); i++) {
            changed.get(i).database.savepointNumber = -1;
        }
        changed.clear();
        order = null;
    }

    private void freeIfRetired(long ref, int tag) {
        if (state(tag) == RETIRED) {
            changed.get(tag >>> STATE_BITS).database.release(ref);
        }
    }

    // -- recording ----------------------------------------------------------------------------------------------

    /** Returns whether a rollback would need the content of a key's blob. */
    boolean needs(long ref) {
        return values.isRecording() && state(keys.get(ref)) != NEW;
    }

    /** Returns whether a rollback would need parts of a value. */
    boolean needs(LargeValue value) {
        return values.isRecording() && !values.isNew(value);
    }

    private static int state(int tag) {
        return tag & (1 << STATE_BITS) - 1;
    }

    private void mark(KeyPlaces database, long ref, int state) {
        keys.put(ref, number(database) << STATE_BITS | state);
    }

    private int number(KeyPlaces database) {
        if (database.savepointNumber < 0) {
            database.savepointNumber = changed.size();
            changed.add(new Changed(database));
        }
        return database.savepointNumber;
    }

    void allocated(KeyPlaces database, long ref) {
        if (values.isRecording()) {
            mark(database, ref, NEW);
        }
    }

    /** Called before the large value of a key is changed. */
    void editing(KeyPlaces database, long ref) {
        if (needs(ref)) {
            mark(database, ref, EDITED);
        }
    }

    /**
     * Returns whether the head of a key's blob and a range of its value may be overwritten, which keeps a small write to
     * a long string cheap.
     */
    boolean tryEdit(KeyPlaces database, long ref, long from, int length) {
        if (!needs(ref)) {
            return true;
        }
        BeforeImages images = values.images();
        long at = database.at(ref);
        long value = database.valueOffset(ref);
        if (keyspace.slabs().capacity(ref) < IN_PLACE_MIN_BYTES || !images.hasRoom(value - at + length)) {
            return false;
        }
        images.save(at, (int) (value - at));
        images.save(value + from, length);
        mark(database, ref, EDITED);
        return true;
    }

    /** Takes over the blob of a key if a rollback would need it. Otherwise the caller frees the blob. */
    boolean tryRetire(KeyPlaces database, long ref) {
        boolean needed = needs(ref);
        if (needed) {
            mark(database, ref, RETIRED);
        } else if (values.isRecording()) {
            keys.remove(ref);
        }
        return needed;
    }

    /** Returns the queue for a value that has lost its key. */
    DroppedQueue dropQueue() {
        return values.isRecording() ? dropped : keyspace.dropped();
    }

    /** Takes over the storage of a database that is being flushed. */
    void flushed(KeyPlaces database, KeyPlaces.Storage storage) {
        changed.get(number(database)).storage = storage;
        database.savepointNumber = -1;
        // The next write gives the database new storage, even if it adds no key.
        int _ = number(database);
    }

    void swapping(Database[] databases) {
        if (open && order == null) {
            order = databases.clone();
        }
    }

    /** Runs work that moves a value to the disk tier. That need not be undone if the key is unchanged. */
    void moving(long ref, Runnable work) {
        if (values.isRecording() && keys.get(ref) == RefMap.ABSENT) {
            values.unrecorded(work);
        } else {
            work.run();
        }
    }

    // -- rolling back -------------------------------------------------------------------------------------------

    /** Returns whether a database has been flushed. */
    private boolean detachStorage() {
        boolean flushed = false;
        for (Changed one : changed) {
            flushed |= one.storage != null;
            one.storage = one.storage == null ? one.database.storage() : one.storage;
        }
        return flushed;
    }

    private interface KeyAction {
        void run(KeyPlaces database, long ref);
    }

    /** Visits the keys that are not in a state. Each database has the storage of the key meanwhile. */
    private void forEachKey(int skippedState, KeyAction action) {
        keys.forEach((ref, tag) -> {
            Changed one = changed.get(tag >>> STATE_BITS);
            if (state(tag) != skippedState && one.storage != null) {
                one.database.storage(one.storage);
                action.run(one.database, ref);
            }
        });
    }

    private void restoreDatabases() {
        List<KeyPlaces> restored = new ArrayList<>();
        for (Changed one : changed) {
            KeyPlaces.Storage storage = Objects.requireNonNull(one.storage);
            if (restored.contains(one.database)) {
                keyspace.drop(storage);
            } else {
                restored.add(one.database);
                one.database.storage(storage);
            }
        }
        if (order != null) {
            keyspace.reorder(order);
        }
    }

    /** Reports the keys that the rollback has changed, and frees the new blobs, which have the names of some. */
    private void reportKeys() {
        KeyChanges changes = keyspace.changes();
        if (changes != null) {
            changes.rolledBack();
        }
        keys.forEach((ref, tag) -> {
            KeyPlaces database = changed.get(tag >>> STATE_BITS).database;
            byte[] name = database.key(ref);
            if (state(tag) == NEW) {
                database.release(ref);
            }
            keyspace.observer().restored(database.index, name);
            if (changes != null) {
                changes.restored(database.index, name);
            }
        });
    }
}
