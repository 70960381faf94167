package dev.balsa.node.engine.value;

import org.jspecify.annotations.Nullable;

/**
 * Finds many entries of a stream by their IDs. A node can only be scanned, so rising IDs continue the scan instead of
 * repeating it. Valid until an entry is added or deleted.
 */
public final class StreamLookup {
    private final StreamNodes nodes;
    private long node = IdMap.NONE;
    private StreamId previous = StreamId.MAX;
    /** At the first entry from {@link #previous} on; null if the node has none. */
    private @Nullable StreamCursor cursor;

    StreamLookup(StreamNodes nodes) {
        this.nodes = nodes;
    }

    public boolean has(StreamId id) {
        return find(id) != null;
    }

    /** Returns a cursor at the entry, which is valid until the next call, or null if there is no such entry. */
    public @Nullable StreamCursor find(StreamId id) {
        long floor = nodes.map().floor(id.ms(), id.seq());
        if (floor != node || id.compareTo(previous) <= 0) {
            node = floor;
            cursor = floor == IdMap.NONE ? null : advanced(new StreamCursor(nodes, id, endOf(floor), false));
        }
        previous = id;
        while (cursor != null && cursor.id().compareTo(id) < 0) {
            cursor = advanced(cursor);
        }
        return cursor != null && cursor.id().equals(id) ? cursor : null;
    }

    private StreamId endOf(long place) {
        IdMap map = nodes.map();
        long next = map.next(place);
        return next == IdMap.NONE ? StreamId.MAX : new StreamId(map.ms(next), map.seq(next));
    }

    private static @Nullable StreamCursor advanced(StreamCursor cursor) {
        return cursor.next() ? cursor : null;
    }
}
