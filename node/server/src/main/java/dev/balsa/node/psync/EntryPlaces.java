package dev.balsa.node.psync;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Where in the stream the effects of each entry are, so that somebody can go on behind an entry. An entry's index is
 * heard with the next one. Owned by the stream's lock.
 */
final class EntryPlaces {
    private static final long UNKNOWN = Long.MAX_VALUE;

    private final ArrayDeque<Place> places = new ArrayDeque<>();
    /** Of each writer the last entry that is not here, as far as that is known. */
    private final IdentityHashMap<Object, Long> gone = new IdentityHashMap<>();
    private final IdentityHashMap<Object, Place> newest = new IdentityHashMap<>();

    /** What one entry did. */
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

    /** All that the writer does behind this entry comes here. */
    void begin(Object writer, long index) {
        gone.putIfAbsent(writer, index);
    }

    /** The newest entry that was added has at most this index. */
    void assignIndex(Object writer, long index) {
        Place place = newest.remove(writer);
        if (place != null) {
            place.index = index;
        }
    }

    /** @param index {@link Long#MAX_VALUE}: not known yet */
    void add(Object writer, long from, long to, long index) {
        if (gone.containsKey(writer) && to > from) {
            Place place = new Place(writer, from, to, index);
            places.add(place);
            if (index == UNKNOWN) {
                newest.put(writer, place);
            }
        }
    }

    /** What is before a place of the stream is not there any more. */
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

    /** What writers did behind these entries, in the order of the stream; null: some of it is not here. */
    @Nullable List<Place> after(Map<Object, Long> last) {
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
