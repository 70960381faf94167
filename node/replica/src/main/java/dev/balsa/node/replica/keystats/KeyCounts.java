package dev.balsa.node.replica.keystats;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * What is known of the keys of one group, or of several. Immutable.
 *
 * @param keys that there are
 * @param counted how many of them were looked at; if not all, the figures are projected from these
 * @param millis when that was, since 1970; of several the oldest
 * @param missingBytes so much may be missing from a prefix at most
 */
public record KeyCounts(long keys, long counted, long millis, long bytes, long lasting, long missingBytes,
        List<Prefix> prefixes, List<Large> largest) {
    private static final int LARGEST_MAX = 20;

    /**
     * Keys whose names begin alike.
     *
     * @param name bytes as characters
     * @param lasting those without a deadline
     */
    public record Prefix(String name, long keys, long bytes, long lasting) {
        Prefix scaled(double factor) {
            return new Prefix(name, Math.round(keys * factor), Math.round(bytes * factor),
                    Math.round(lasting * factor));
        }

        private Prefix plus(Prefix more) {
            return new Prefix(name, keys + more.keys, bytes + more.bytes, lasting + more.lasting);
        }
    }

    /**
     * A key that takes much memory.
     *
     * @param name bytes as characters
     */
    public record Large(String name, int database, String type, long bytes) {}

    /** All in one, what takes most memory first. */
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
        return new KeyCounts(keys, counted, parts.isEmpty() ? 0 : millis, bytes, lasting, missing,
                prefixes.values().stream().sorted(Comparator.comparingLong(Prefix::bytes).reversed()
                        .thenComparing(Prefix::name)).toList(),
                List.copyOf(largest.subList(0, Math.min(LARGEST_MAX, largest.size()))));
    }
}
