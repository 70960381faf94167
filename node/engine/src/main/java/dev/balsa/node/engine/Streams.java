package dev.balsa.node.engine;

import dev.balsa.node.engine.value.IdMap;
import dev.balsa.node.engine.value.Stream;
import dev.balsa.node.engine.value.StreamConsumer;
import dev.balsa.node.engine.value.StreamCursor;
import dev.balsa.node.engine.value.StreamGroup;
import dev.balsa.node.engine.value.StreamId;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Streams as values of keys, and the operations of consumer groups. Pure functions over the keyspace. */
public final class Streams {
    /** The value of a lag that cannot be determined. */
    public static final long UNKNOWN_LAG = Long.MIN_VALUE;

    private Streams() {}

    /** Returns the stream of a reference for reading. */
    public static Stream at(Database db, long ref) {
        return (Stream) db.large(ref);
    }

    /** Returns the stream of a reference for writing. */
    public static Stream forWrite(Database db, long ref) {
        return (Stream) db.largeForWrite(ref);
    }

    /** Stores an empty stream under a key and returns it for writing. */
    public static Stream create(Keyspace keyspace, Database db, byte[] key, int offset, int length) {
        Stream stream = new Stream(keyspace.space());
        db.putLarge(key, offset, length, ValueType.STREAM, stream, 0);
        return stream;
    }

    /** The auto-generated ID of a new entry: the current time, or the successor of the last ID if that is higher. */
    public static StreamId nextId(StreamId last, long nowMillis) {
        return Long.compareUnsigned(nowMillis, last.ms()) > 0 ? new StreamId(nowMillis, 0) : last.next();
    }

    /** Returns the named group for writing, or null. */
    public static @Nullable StreamGroup group(Stream stream, byte[] array, int at, int size) {
        int i = stream.findGroup(array, at, size);
        return i < 0 ? null : stream.groupForWrite(i);
    }

    /** Returns the named consumer for writing, creating it if necessary, and updates its seen time. */
    public static StreamConsumer consumer(StreamGroup group, byte[] array, int at, int size, long nowMillis) {
        int i = group.findConsumer(array, at, size);
        if (i >= 0) {
            StreamConsumer consumer = group.consumerForWrite(i);
            consumer.seen(nowMillis);
            return consumer;
        }
        return group.addConsumer(i, Arrays.copyOfRange(array, at, at + size), nowMillis, -1);
    }

    // -- delivery -----------------------------------------------------------------------------------------------

    /**
     * Records that a group has read the entry under the cursor. If {@code pends} is set (no NOACK), the entry becomes
     * pending for the consumer, which must have been obtained for writing.
     *
     * @param recounts whether the group's counter accounts for entries that were trimmed or deleted before the group
     *     read them; it is then derived from the stream, or becomes unknown
     */
    public static void deliver(
            Stream stream,
            StreamGroup group,
            StreamConsumer consumer,
            StreamCursor entry,
            boolean pends,
            boolean recounts,
            long nowMillis) {
        long ms = entry.ms();
        long seq = entry.seq();
        if (IdMap.compare(ms, seq, group.last().ms(), group.last().seq()) > 0) {
            StreamId id = entry.id();
            boolean stale =
                    recounts && (group.last().compareTo(stream.first()) < 0 || deletedFrom(stream, group.last()));
            if (!stale && group.entriesRead() != StreamGroup.UNKNOWN && !deletedFrom(stream, id)) {
                group.entriesRead(group.entriesRead() + 1);
            } else if (stream.entriesAdded() != 0) {
                group.entriesRead(entriesUpTo(stream, id));
            }
            group.last(id);
        }
        if (!pends) {
            return;
        }
        long place = group.pending().find(ms, seq);
        if (place == IdMap.NONE) {
            group.add(consumer, ms, seq, nowMillis, 1);
        } else {
            // The group was rewound, so the entry may belong to another consumer.
            group.give(place, consumer);
            group.delivered(place, nowMillis, 1);
        }
        consumer.active(nowMillis);
    }

    /**
     * The number of entries that the group has yet to read, or {@link #UNKNOWN_LAG} if entries in that range were
     * deleted. It is negative if XGROUP SETID or XSETID set inconsistent counts.
     */
    public static long lag(Stream stream, StreamGroup group) {
        if (stream.size() == 0 || group.last().equals(stream.last())) {
            return 0;
        }
        boolean deleted = deletedFrom(stream, group.last());
        if (!deleted && group.last().compareTo(stream.first()) < 0) {
            // Regardless of trimming, all remaining entries are unread.
            return stream.size();
        }
        long read = group.entriesRead() != StreamGroup.UNKNOWN && !deleted
                ? group.entriesRead()
                : entriesUpTo(stream, group.last());
        return read == StreamGroup.UNKNOWN ? UNKNOWN_LAG : stream.entriesAdded() - read;
    }

    /** True if an entry was deleted at or after an ID, and not before the first remaining entry. */
    private static boolean deletedFrom(Stream stream, StreamId id) {
        StreamId deleted = stream.maxDeleted();
        return stream.size() != 0
                && !deleted.isZero()
                && stream.first().compareTo(deleted) <= 0
                && id.compareTo(deleted) <= 0;
    }

    /**
     * The number of entries ever added up to an ID. It is known for the last ID, and for the first entry and all
     * earlier IDs if no later entry was deleted. Otherwise the result is {@link StreamGroup#UNKNOWN}.
     */
    public static long entriesUpTo(Stream stream, StreamId id) {
        if (stream.entriesAdded() == 0) {
            return 0;
        }
        int toLast = id.compareTo(stream.last());
        if (stream.size() == 0 && toLast <= 0 || toLast == 0) {
            return stream.entriesAdded();
        }
        StreamId first = stream.first();
        boolean deleted = !stream.maxDeleted().isZero() && stream.maxDeleted().compareTo(first) >= 0;
        if (toLast > 0 || deleted || id.compareTo(first) > 0) {
            return StreamGroup.UNKNOWN;
        }
        return stream.entriesAdded() - stream.size() + (id.equals(first) ? 1 : 0);
    }

    // -- group references to entries -----------------------------------------------------------------------------

    /** Removes an ID from the pending entries of all groups. */
    public static void forget(Stream stream, StreamId id) {
        for (int i = 0; i < stream.groups(); i++) {
            if (stream.group(i).pending().find(id.ms(), id.seq()) != IdMap.NONE) {
                stream.groupForWrite(i).acknowledge(id.ms(), id.seq());
            }
        }
    }

    /** True if any group has yet to read or acknowledge an ID. */
    public static boolean isAwaited(Stream stream, StreamId id) {
        for (int i = 0; i < stream.groups(); i++) {
            StreamGroup group = stream.group(i);
            if (id.compareTo(group.last()) > 0 || group.pending().find(id.ms(), id.seq()) != IdMap.NONE) {
                return true;
            }
        }
        return false;
    }
}
