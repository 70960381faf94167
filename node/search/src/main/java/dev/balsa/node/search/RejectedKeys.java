package dev.balsa.node.search;

import java.util.Comparator;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The hashes with field TTLs that an index has left out because of its filter or an invalid value. Such a hash may
 * become a document when a field expires. The {@link OversizedKeys} with any TTL are here too. Owned by the engine thread.
 */
final class RejectedKeys {
    private final Map<String, Entry> byKey = new TreeMap<>();
    private final NavigableSet<Entry> byTime =
            new TreeSet<>(Comparator.comparingLong(Entry::expiryMillis).thenComparing(Entry::key));

    private record Entry(long expiryMillis, String key) {}

    /** Sets the time at which the next field of a key expires; 0 removes the key. */
    void put(String key, long expiryMillis) {
        Entry old = byKey.remove(key);
        if (old != null) {
            byTime.remove(old);
        }
        if (expiryMillis != 0) {
            Entry entry = new Entry(expiryMillis, key);
            byKey.put(key, entry);
            byTime.add(entry);
        }
    }

    long firstExpiryMillis() {
        return byTime.isEmpty() ? Long.MAX_VALUE : byTime.first().expiryMillis;
    }

    String firstKey() {
        return byTime.first().key;
    }
}
