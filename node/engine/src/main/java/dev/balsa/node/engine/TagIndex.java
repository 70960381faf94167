package dev.balsa.node.engine;

import dev.balsa.node.engine.value.ValueSpace;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * An inverted index from the {@linkplain ModuleValue#tags tags} of values to their keys, for one database. It is derived
 * from the keys, and may list expired and hidden ones. Text has one char for each byte. Owned by the engine thread.
 */
final class TagIndex {
    private static final int POSTING_BYTES = 40;
    private static final int KEY_BYTES = 48;
    private static final int TAG_BYTES = 176;

    private final ValueSpace space;
    private final TreeMap<String, TreeSet<String>> postings = new TreeMap<>();
    private long heapBytes;

    TagIndex(ValueSpace space) {
        this.space = space;
    }

    void add(byte[] name, List<String> tags) {
        String key = new String(name, StandardCharsets.ISO_8859_1);
        long bytes = KEY_BYTES + (long) key.length();
        for (String tag : tags) {
            TreeSet<String> keys = postings.computeIfAbsent(tag, _ -> new TreeSet<>());
            bytes += keys.isEmpty() ? TAG_BYTES + tag.length() : 0;
            bytes += keys.add(key) ? POSTING_BYTES : 0;
        }
        count(bytes);
    }

    void remove(byte[] name, List<String> tags) {
        String key = new String(name, StandardCharsets.ISO_8859_1);
        long bytes = KEY_BYTES + (long) key.length();
        for (String tag : tags) {
            TreeSet<String> keys = postings.get(tag);
            bytes += keys != null && keys.remove(key) ? POSTING_BYTES : 0;
            if (keys != null && keys.isEmpty()) {
                postings.remove(tag);
                bytes += TAG_BYTES + tag.length();
            }
        }
        count(-bytes);
    }

    /** Called when the database gets another index. */
    void dropped() {
        space.heapChanged(-heapBytes);
    }

    NavigableSet<String> keys(String tag) {
        TreeSet<String> keys = postings.get(tag);
        return keys == null ? Collections.emptyNavigableSet() : Collections.unmodifiableNavigableSet(keys);
    }

    private void count(long bytes) {
        heapBytes += bytes;
        space.heapChanged(bytes);
    }
}
