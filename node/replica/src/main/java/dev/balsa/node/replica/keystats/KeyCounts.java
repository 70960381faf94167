package dev.balsa.node.replica.keystats;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Key statistics of one or more groups. Immutable.
 *
 * @param keys the total number of keys
 * @param counted the number of keys scanned; if it is less than the total, the other values are extrapolated
 * @param millis the time of the scan, since the epoch; the oldest one for several groups
 * @param missingBytes the maximum undercount of any prefix
 */
public record KeyCounts(
        long keys,
        long counted,
        long millis,
        long bytes,
        long lasting,
        long missingBytes,
        List<Prefix> prefixes,
        List<Large> largest) {
    private static final int LARGEST_MAX = 20;

    /**
     * The keys that share a prefix.
     *
     * @param name the prefix, one character per byte
     * @param lasting the number of keys without an expiry time
     */
    public record Prefix(String name, long keys, long bytes, long lasting) {
        Prefix scaled(double factor) {
            return new Prefix(
                    name, Math.round(keys * factor), Math.round(bytes * factor), Math.round(lasting * factor));
        }

        private Prefix plus(Prefix more) {
            return new Prefix(name, keys + more.keys, bytes + more.bytes, lasting + more.lasting);
        }
    }

    /**
     * A key that uses much memory.
     *
     * @param name the key, one character per byte
     */
    public record Large(String name, int database, String type, long bytes) {}

    /** Merges statistics, sorted by descending memory use. */
    public static KeyCounts sum(List<KeyCounts> parts) {
        Map<String, Prefix> prefixes = new HashMap<>();
        List<Large> largest = new ArrayList<>();
        long keys = 0;
        long counted = 0;
        long millis = Long.MAX_VALUE;
        long bytes = 0;
        long lasting = 0;
        long missing = 0;
        for (KeyCounts part : parts) {
            keys += part.keys;
            counted += part.counted;
            millis = Math.min(millis, part.millis);
            bytes += part.bytes;
            lasting += part.lasting;
            missing += part.missingBytes;
            part.prefixes.forEach(prefix -> prefixes.merge(prefix.name, prefix, Prefix::plus));
            largest.addAll(part.largest);
        }
        largest.sort(Comparator.comparingLong(Large::bytes).reversed());
        return new KeyCounts(
                keys,
                counted,
                parts.isEmpty() ? 0 : millis,
                bytes,
                lasting,
                missing,
                prefixes.values().stream()
                        .sorted(Comparator.comparingLong(Prefix::bytes)
                                .reversed()
                                .thenComparing(Prefix::name))
                        .toList(),
                List.copyOf(largest.subList(0, Math.min(LARGEST_MAX, largest.size()))));
    }
}
