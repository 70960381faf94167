package dev.balsa.node.migrate;

import dev.balsa.node.aof.KeyDigest;
import dev.balsa.node.engine.module.SharedContent;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the keys that differ between a source and a target in two passes, with little memory: the first sums the
 * digests of each slot, and the second keeps the keys of a few slots whose sums differ. Used by one thread.
 */
final class Differences {
    private static final int LISTED_MAX = 50;

    private final long[] sums = new long[KeyDigest.LIBRARY + 1];
    private final double[][] sketches = new double[SharedContent.SKETCH_SIZE][sums.length];

    /** The number of keys of the source whose content cannot be compared, by their type. */
    private final Map<String, Long> uncompared = new TreeMap<>();

    private final Map<String, KeyDigest> source = new TreeMap<>();
    private final Map<String, KeyDigest> target = new TreeMap<>();
    private final BitSet listed = new BitSet();

    void sum(KeyDigest key, boolean ofSource) {
        sums[key.slot()] += ofSource ? key.hash() : -key.hash();
        List<Double> sketch = key.value().sketch();
        for (int i = 0; i < sketch.size(); i++) {
            // Keys that have exchanged their values must not cancel out.
            double sign = (key.nameHash() >> i & 1) == 0 ? 1 : -1;
            sketches[i][key.slot()] += (ofSource ? sign : -sign) * sketch.get(i);
        }
        if (ofSource && !key.value().isCompared()) {
            uncompared.merge(key.type(), 1L, Long::sum);
        }
    }

    /** Returns a line for each type whose contents the first pass has left out. */
    List<String> uncompared() {
        return uncompared.entrySet().stream()
                .map(type -> "not compared: the contents of the " + type.getKey() + " keys (" + type.getValue()
                        + "), which Redis computes differently")
                .toList();
    }

    private static boolean exceedsRounding(double difference) {
        return Math.abs(difference) > SharedContent.SKETCH_TOLERANCE;
    }

    private static boolean differ(SharedContent a, SharedContent b) {
        return a.digest() != b.digest()
                || IntStream.range(0, a.sketch().size())
                        .anyMatch(i ->
                                exceedsRounding(a.sketch().get(i) - b.sketch().get(i)));
    }

    /** Ends the first pass; returns the slots that differ. */
    BitSet slots() {
        BitSet slots = new BitSet();
        IntStream.range(0, sums.length)
                .filter(slot ->
                        sums[slot] != 0 || Arrays.stream(sketches).anyMatch(sketch -> exceedsRounding(sketch[slot])))
                .forEach(slots::set);
        slots.stream().limit(LISTED_MAX).forEach(listed::set);
        return slots;
    }

    void collect(KeyDigest key, boolean ofSource) {
        if (listed.get(key.slot())) {
            (ofSource ? source : target).put(key.name().get(), key);
        }
    }

    /** Ends the second pass; returns a line for each of the first keys that differ. */
    List<String> lines() {
        Set<String> names = new TreeSet<>(source.keySet());
        names.addAll(target.keySet());
        List<String> lines = new ArrayList<>();
        for (String name : names) {
            String how = describe(source.get(name), target.get(name));
            if (!how.isEmpty()) {
                lines.add(name + ": " + how);
            }
        }
        if (lines.size() > LISTED_MAX || listed.cardinality() == LISTED_MAX) {
            lines.subList(Math.min(LISTED_MAX, lines.size()), lines.size()).clear();
            lines.add("more keys may differ");
        }
        return lines;
    }

    private static String describe(@Nullable KeyDigest there, @Nullable KeyDigest here) {
        if (there == null || here == null) {
            return there != null
                    ? "the " + there.type() + " is missing at the target"
                    : here != null ? "the " + here.type() + " is only at the target" : "";
        }
        if (!there.type().equals(here.type())) {
            return "a " + there.type() + " at the source, a " + here.type() + " at the target";
        }
        return differ(there.value(), here.value())
                ? "the content of the " + there.type() + " differs"
                : there.expiryMillis() == here.expiryMillis()
                        ? ""
                        : "the expiry time of the " + there.type() + " is " + there.expiryMillis() + " at the source, "
                                + here.expiryMillis() + " at the target (0: none)";
    }
}
