package dev.balsa.node.engine.value;

import java.lang.foreign.MemorySegment;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The recent idempotent IDs of each producer of a stream, for XADD IDMP. An ID expires when its entry is older than the
 * duration, or when its producer has more IDs than the limit. Only writes remove expired IDs, so that all replicas hold
 * the same IDs. Owned by the engine thread.
 */
public final class IdempotentProducers {
    public static final int DEFAULT_SECONDS = 100;
    public static final int DEFAULT_IDS = 100;
    private static final long RECORD_BYTES = 160;

    final long epoch;
    private final ValueSpace space;

    /** The producer that wrote least recently comes first, and so does each producer's oldest ID. */
    private final LinkedHashMap<String, LinkedHashMap<String, StreamId>> producers = new LinkedHashMap<>();

    private int seconds = DEFAULT_SECONDS;
    private int idsMax = DEFAULT_IDS;
    private long added;
    private long duplicates;
    private long bytes;

    IdempotentProducers(ValueSpace space) {
        this.space = space;
        epoch = space.epoch();
    }

    IdempotentProducers copy() {
        IdempotentProducers copy = new IdempotentProducers(space);
        producers.forEach((name, ids) -> copy.producers.put(name, new LinkedHashMap<>(ids)));
        copy.seconds = seconds;
        copy.idsMax = idsMax;
        copy.counters(added, duplicates);
        copy.bytes = bytes;
        return copy;
    }

    public int seconds() {
        return seconds;
    }

    public int idsMax() {
        return idsMax;
    }

    public long added() {
        return added;
    }

    public long duplicates() {
        return duplicates;
    }

    long bytes() {
        return bytes;
    }

    /** Returns the IDs by producer, expired ones included. Each character of a name represents one byte. */
    public Map<String, ? extends Map<String, StreamId>> all() {
        return Collections.unmodifiableMap(producers);
    }

    public void counters(long addedIds, long duplicateIds) {
        added = addedIds;
        duplicates = duplicateIds;
    }

    /** Sets the limits and discards all IDs. */
    public void configure(int durationSeconds, int idsPerProducer) {
        seconds = durationSeconds;
        idsMax = idsPerProducer;
        producers.clear();
        resize(-bytes);
    }

    public boolean isExpired(StreamId entry, long nowMillis) {
        return entry.ms() >= 0 && entry.ms() <= nowMillis - seconds * 1000L;
    }

    /** Returns the entry that was added with this ID, or null. */
    public @Nullable StreamId find(String producer, String id, long nowMillis) {
        Map<String, StreamId> ids = producers.get(producer);
        StreamId entry = ids == null ? null : ids.get(id);
        return entry == null || isExpired(entry, nowMillis) ? null : entry;
    }

    public void record(String producer, String id, StreamId entry, long nowMillis) {
        LinkedHashMap<String, StreamId> ids = producers.remove(producer);
        expireProducers(nowMillis);
        ids = ids == null ? new LinkedHashMap<>() : ids;
        producers.put(producer, ids);
        if (ids.remove(id) == null) {
            resize(RECORD_BYTES + producer.length() + id.length());
        }
        while (!ids.isEmpty()
                && (ids.size() >= idsMax || isExpired(ids.firstEntry().getValue(), nowMillis))) {
            forget(producer, ids.pollFirstEntry().getKey());
        }
        ids.put(id, entry);
        added++;
    }

    private void expireProducers(long nowMillis) {
        while (!producers.isEmpty()
                && isExpired(producers.firstEntry().getValue().lastEntry().getValue(), nowMillis)) {
            var idle = producers.pollFirstEntry();
            idle.getValue().keySet().forEach(id -> forget(idle.getKey(), id));
        }
    }

    private void forget(String producer, String id) {
        resize(-RECORD_BYTES - producer.length() - id.length());
    }

    private void resize(long change) {
        bytes += change;
        space.heapChanged(change);
    }

    void content(LargeValue.Content content) {
        List.of((long) seconds, (long) idsMax, added, duplicates).forEach(content::number);
        producers.forEach((producer, ids) -> ids.forEach((id, entry) -> {
            byte[] text = (producer + " " + id + " " + entry).getBytes(StandardCharsets.ISO_8859_1);
            content.bytes(MemorySegment.ofArray(text), 0, text.length);
        }));
    }
}
