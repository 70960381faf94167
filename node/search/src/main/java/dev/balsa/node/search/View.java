package dev.balsa.node.search;

import dev.balsa.node.engine.value.OrderedMap;
import dev.balsa.proto.search.SearchException;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * An index and its keys as they were when a search began. If the search pauses, {@link Views} must keep it so. Owned by
 * the engine thread.
 */
final class View {
    static final String LOST = "TRYAGAIN too much data has changed during the search";

    private final Index index;
    private final DocumentSet documents;
    private final long totalLength;
    private final long millis;
    private final long expiryMillis;

    /** The numbers of the keys whose documents the index has replaced. */
    private final Map<String, Integer> retired = new LinkedHashMap<>();

    private final Map<String, Source> copies = new LinkedHashMap<>();
    /** The keys that were too large to copy. */
    private final Set<String> lost = new LinkedHashSet<>();

    private @Nullable DocumentSet displaced;
    private long heapBytes;

    /** @param millis the time by which the search judges expiry */
    View(Index index, long millis) {
        this.index = index;
        this.millis = millis;
        expiryMillis = index.expiryMillis();
        documents = index.documents().all();
        totalLength = index.documents().totalLength();
    }

    Index index() {
        return index;
    }

    long millis() {
        return millis;
    }

    /** Returns a time before which no document of the view expires. */
    long expiryMillis() {
        return expiryMillis;
    }

    /** The caller must not change the set. */
    DocumentSet documents() {
        return documents;
    }

    long totalLength() {
        return totalLength;
    }

    /** Returns whether the postings of the index have exactly the documents of this view. */
    boolean isExact() {
        return index.documents().areOnly(documents);
    }

    /** Returns the number of a key's document, or {@link OrderedMap#ABSENT}. */
    int find(String key) {
        Integer earlier = retired.get(key);
        int number = earlier != null ? earlier : index.find(key);
        return number != OrderedMap.ABSENT && documents.has(number) ? number : OrderedMap.ABSENT;
    }

    @Nullable
    Source open(String key, Source.Paths paths) {
        SearchException.require(!lost.contains(key), LOST);
        Source copy = copies.get(key);
        return copy != null ? copy : index.open(key, paths);
    }

    /** Returns the documents whose vectors a scan may have missed, because their nodes have moved or been linked. */
    DocumentSet displaced() {
        return displaced == null ? documents.none() : displaced.copy();
    }

    // -- changes of the index ---------------------------------------------------------------------------------------

    /** Returns the size of what the view has preserved. */
    long heapBytes() {
        return heapBytes;
    }

    void retired(String key, int document) {
        if (documents.has(document)) {
            retired.put(key, document);
            heapBytes += 100 + key.length();
        }
    }

    void displaced(int document) {
        if (documents.has(document)) {
            displaced = displaced == null ? documents.none() : displaced;
            displaced.add(document);
        }
    }

    boolean needsCopyOf(String key) {
        return !copies.containsKey(key) && !lost.contains(key) && find(key) != OrderedMap.ABSENT;
    }

    void copied(String key, Source copy, long bytes) {
        copies.put(key, copy);
        heapBytes += bytes;
    }

    void lost(String key) {
        lost.add(key);
    }
}
