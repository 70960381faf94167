package dev.balsa.node.psync;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Maps log entries to their ranges in the stream, so that a reader can resume after a given entry. An entry's index
 * becomes known with the next entry. Guarded by the stream's lock.
 */
final class EntryPlaces {
    private static final long UNKNOWN = Long.MAX_VALUE;

    private final ArrayDeque<Place> places = new ArrayDeque<>();
    /** For each writer, the last known index whose effects are not retained. */
    private final IdentityHashMap<Object, Long> gone = new IdentityHashMap<>();

    private final IdentityHashMap<Object, Place> newest = new IdentityHashMap<>();

    /** The range of one entry's effects. */
    static final class Place {
        private final Object writer;
        private final long from;
        private final long to;
        private long index;

        private Place(Object writer, long from, long to, long index) {
            this.writer = writer;
            this.from = from;
            this.to = to;
            this.index = index;
        }

        long from() {
            return from;
        }

        long to() {
            return to;
        }
    }

    /** Starts tracking a writer. All its effects after this index will be added. */
    void begin(Object writer, long index) {
        gone.putIfAbsent(writer, index);
    }

    /** Assigns an index, or an upper bound for it, to the writer's last entry. */
    void assignIndex(Object writer, long index) {
        Place place = newest.remove(writer);
        if (place != null) {
            place.index = index;
        }
    }

    /** @param index {@link Long#MAX_VALUE} if it is not known yet */
    void add(Object writer, long from, long to, long index) {
        if (gone.containsKey(writer) && to > from) {
            Place place = new Place(writer, from, to, index);
            places.add(place);
            if (index == UNKNOWN) {
                newest.put(writer, place);
            }
        }
    }

    /** Drops the entries that start before this stream offset. */
    void forget(long first) {
        while (!places.isEmpty() && places.getFirst().from < first) {
            Place place = places.removeFirst();
            gone.put(place.writer, place.index);
        }
    }

    void clear() {
        places.clear();
        gone.clear();
        newest.clear();
    }

    /** Returns the ranges of the entries after these indexes, in stream order, or null if some are not retained. */
    @Nullable
    List<Place> after(Map<Object, Long> last) {
        for (Map.Entry<Object, Long> one : last.entrySet()) {
            if (gone.getOrDefault(one.getKey(), UNKNOWN) > one.getValue()) {
                return null;
            }
        }
        List<Place> behind = new ArrayList<>();
        for (Place place : places) {
            if (place.index > last.getOrDefault(place.writer, UNKNOWN)) {
                behind.add(place);
            }
        }
        return behind;
    }
}
