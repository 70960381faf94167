package dev.balsa.node.state;

import dev.balsa.proto.slot.Slots;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/*
 * EXEC must determine whether a key has changed since it was watched. Every replica must reach the same result, even
 * after a restore from a snapshot or a change of leader. A value that changed and changed back counts as changed. The
 * group has no information about the client, which may disappear without notice.
 *
 *     WATCH key    puts a mark on the key, or shares the existing mark      -> its id, which the client keeps
 *     a change     removes the mark
 *     EXEC         the key is unchanged if the mark with that id exists     the watcher releases the mark
 *
 *     marks   (database, key) -> id | due | watchers | since        in the order of their last WATCH
 *
 * Ids are never reused, so a mark that is removed and created again is a different mark. `due` is the time at which the
 * key changes without a write: its expiry time, or the earliest of its fields. Each replica deletes expired data
 * independently, and that removes no mark; instead, a mark is invalid once log time has reached `due`.
 *
 * A mark is removed when its last watcher releases it. An abandoned mark is dropped after an hour of log time, and the
 * oldest mark is dropped when there are too many. EXEC then returns nil, which is always safe.
 *
 *     watch, holds, leave, change: O(1); no marks: one comparison per change; flush and swap: O(marks)
 */

/** The marks on watched keys, part of the replicated state. Owned by the engine thread. */
public final class WatchMarks {
    private static final int MARKS_MAX = 65_536;
    private static final long KEY_BYTES_MAX = 64L << 20;
    private static final int MARK_HEAP_BYTES = 170;
    private static final long AGE_MAX_MILLIS = 3_600_000;
    private static final int MARK_BYTES = 4 * Long.BYTES + 2 * Integer.BYTES;

    private final LinkedHashMap<Key, Mark> marks = new LinkedHashMap<>();
    private final LongPredicate fitsHeap;
    private long nextId = 1;
    private long keyBytes;

    /** The watched keys that have changed under the open savepoint. */
    private final Set<Key> provisional = new LinkedHashSet<>();

    private boolean inSavepoint;

    /** @param fitsHeap tests a size against the heap budget of the current entry */
    WatchMarks(LongPredicate fitsHeap) {
        this.fitsHeap = fitsHeap;
    }

    /** A key in a database; equal by content. */
    private record Key(int database, ByteBuffer name) {
        byte[] copy() {
            byte[] bytes = new byte[name.remaining()];
            name.duplicate().get(bytes);
            return bytes;
        }
    }

    private static final class Mark {
        final long id;
        /** The time at which expiry changes the key; 0 = never. */
        final long dueMillis;

        long watchers;
        long sinceMillis;

        Mark(long id, long dueMillis) {
            this.id = id;
            this.dueMillis = dueMillis;
        }

        boolean isValid(long logMillis) {
            return (dueMillis == 0 || dueMillis > logMillis) && logMillis - sinceMillis < AGE_MAX_MILLIS;
        }
    }

    public boolean isEmpty() {
        return marks.isEmpty();
    }

    public int size() {
        return marks.size();
    }

    public long heapBytes() {
        return (long) marks.size() * MARK_HEAP_BYTES + keyBytes;
    }

    /**
     * Adds a watcher to a key.
     *
     * @param dueMillis the time at which expiry will change the key; 0 = never
     * @return the ID to pass to {@link #holds}
     */
    public long watch(int database, byte[] key, int offset, int length, long dueMillis, long logMillis) {
        Key place = new Key(database, ByteBuffer.wrap(Arrays.copyOfRange(key, offset, offset + length)));
        Mark mark = take(place);
        if (mark == null || !mark.isValid(logMillis)) {
            mark = new Mark(nextId++, dueMillis);
        }
        mark.watchers++;
        mark.sinceMillis = logMillis;
        marks.put(place, mark);
        keyBytes += length;
        dropOldest(logMillis);
        return mark.id;
    }

    /** Returns whether the key is unchanged since {@link #watch} returned this ID. */
    public boolean holds(int database, byte[] key, int offset, int length, long id, long logMillis) {
        Mark mark = marks.get(new Key(database, ByteBuffer.wrap(key, offset, length)));
        return mark != null && mark.id == id && mark.isValid(logMillis);
    }

    /** Removes one watcher. Has no effect if the mark no longer exists. */
    public void leave(int database, byte[] key, int offset, int length, long id) {
        Key place = new Key(database, ByteBuffer.wrap(key, offset, length));
        Mark mark = marks.get(place);
        if (mark != null && mark.id == id && --mark.watchers <= 0) {
            take(place);
        }
    }

    /** Removes the mark of a key that has changed. */
    public void changed(int database, byte[] key, int offset, int length) {
        if (!marks.isEmpty()) {
            changed(new Key(database, ByteBuffer.wrap(key, offset, length)));
        }
    }

    private void changed(Key place) {
        if (!inSavepoint) {
            take(place);
        } else if (marks.containsKey(place)) {
            provisional.add(new Key(place.database, ByteBuffer.wrap(place.copy())));
        }
    }

    /** Defers the effect of changes until {@link #endSavepoint}. */
    void savepoint() {
        inSavepoint = true;
    }

    void endSavepoint(boolean rolledBack) {
        inSavepoint = false;
        if (!rolledBack && !provisional.isEmpty()) {
            provisional.forEach(this::take);
        }
        provisional.clear();
    }

    public long nextId() {
        return nextId;
    }

    /** Skips the IDs below this one, which another group may have assigned to keys that have migrated here. */
    public void raise(long id) {
        nextId = Math.max(nextId, id);
    }

    /** Removes the marks in slots that have migrated to another group, so that their keys count as changed. */
    public void leave(BitSet slots) {
        for (Key key : List.copyOf(marks.sequencedKeySet())) {
            byte[] name = key.copy();
            if (slots.get(Slots.slot(name, 0, name.length))) {
                take(key);
            }
        }
    }

    /** Removes all marks, so that all keys count as changed. */
    void clear() {
        marks.clear();
        keyBytes = 0;
    }

    /** Removes the marks of all existing keys of a database. */
    public void changed(int database, Existing existing) {
        for (Key key : List.copyOf(marks.sequencedKeySet())) {
            if (key.database == database && existing.exists(key.copy())) {
                changed(key);
            }
        }
    }

    /** Tests whether an unexpired key exists. */
    public interface Existing {
        boolean exists(byte[] key);
    }

    private @Nullable Mark take(Key place) {
        Mark mark = marks.remove(place);
        if (mark != null) {
            keyBytes -= place.name.remaining();
        }
        return mark;
    }

    private void dropOldest(long logMillis) {
        while (!marks.isEmpty()) {
            Map.Entry<Key, Mark> oldest = marks.firstEntry();
            boolean old = logMillis - oldest.getValue().sinceMillis >= AGE_MAX_MILLIS;
            if (!old && marks.size() <= MARKS_MAX && keyBytes <= KEY_BYTES_MAX && fitsHeap.test(heapBytes())) {
                return;
            }
            take(oldest.getKey());
        }
    }

    // -- snapshots ----------------------------------------------------------------------------------------------

    /** Encodes the marks for a snapshot; empty if no key was ever watched. */
    public byte[] toBytes() {
        if (nextId == 1) {
            return new byte[0];
        }
        ByteBuffer to = ByteBuffer.allocate(Long.BYTES + marks.size() * MARK_BYTES + (int) keyBytes)
                .putLong(nextId);
        for (Map.Entry<Key, Mark> entry : marks.sequencedEntrySet()) {
            Mark mark = entry.getValue();
            to.putLong(mark.id).putLong(mark.dueMillis).putLong(mark.watchers).putLong(mark.sinceMillis);
            to.putInt(entry.getKey().database).putInt(entry.getKey().name.remaining());
            to.put(entry.getKey().name.duplicate());
        }
        return to.array();
    }

    /** Restores the output of {@link #toBytes} into an empty instance. */
    public void restore(byte[] bytes) {
        ByteBuffer from = ByteBuffer.wrap(bytes);
        nextId = from.getLong();
        while (from.hasRemaining()) {
            Mark mark = new Mark(from.getLong(), from.getLong());
            mark.watchers = from.getLong();
            mark.sinceMillis = from.getLong();
            int database = from.getInt();
            byte[] name = new byte[from.getInt()];
            from.get(name);
            marks.put(new Key(database, ByteBuffer.wrap(name)), mark);
            keyBytes += name.length;
        }
    }
}
