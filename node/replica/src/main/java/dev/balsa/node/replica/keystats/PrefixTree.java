package dev.balsa.node.replica.keystats;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Totals of keys by name prefix, such as {@code app:} and {@code app:cart:}. A prefix ends with a colon or, in a name
 * without one, with the last {@code . / - _ |} or {@code #} before the first digit, as in {@code session-17}.
 *
 * <p>The tree is bounded. A prefix with too many children, such as {@code user:} with {@code user:1042:}, is not
 * subdivided. If there are too many top-level prefixes, the smaller half is dropped and {@link #missingBytes} grows.
 * All other totals are exact.
 */
final class PrefixTree {
    private static final String SIGNS = "./-_|#";
    private static final int DEPTH = 3;
    private static final int FIRST_MAX = 1_000;
    private static final int BELOW_MAX = 100;
    private static final int ALL_MAX = 4_000;
    /** Only this many bytes of a key name are examined. */
    static final int NAME_MAX_BYTES = 128;

    /** A prefix, used as a map key. */
    private static class Name {
        byte[] bytes;
        int length;

        Name(byte[] bytes, int length) {
            this.bytes = bytes;
            this.length = length;
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Name name && Arrays.equals(bytes, 0, length, name.bytes, 0, name.length);
        }

        @Override
        public int hashCode() {
            int hash = 1;
            for (int i = 0; i < length; i++) {
                hash = 31 * hash + bytes[i];
            }
            return hash;
        }
    }

    private static final class Row extends Name {
        final @Nullable Row above;
        /** 0 for the root, 1 for a top-level prefix. */
        final int depth;

        long keys;
        long size;
        long lasting;
        int below;
        boolean undivided;
        boolean forgotten;

        Row(byte[] bytes, @Nullable Row above) {
            super(bytes, bytes.length);
            this.above = above;
            this.depth = above == null ? 0 : above.depth + 1;
        }

        void add(long bytes, boolean lasts) {
            keys++;
            size += bytes;
            lasting += lasts ? 1 : 0;
        }

        boolean isBelow(Row one) {
            return above != null && (above.equals(one) || above.isBelow(one));
        }

        boolean isForgotten() {
            return forgotten || above != null && above.isForgotten();
        }
    }

    private final Row all = new Row(new byte[0], null);
    private final Map<Name, Row> rows = new HashMap<>();
    private final Name asked = new Name(all.bytes, 0);
    private long missingBytes;

    /**
     * Counts a key.
     *
     * @param name the first bytes of the key
     * @param bytes the memory used by key and value
     * @param lasts true if the key has no expiry time
     */
    void add(byte[] name, int length, long bytes, boolean lasts) {
        all.add(bytes, lasts);
        Row above = all;
        int end = 0;
        for (int depth = 0; depth < DEPTH && !above.undivided; depth++) {
            end = end(name, end, length);
            if (end == 0) {
                return;
            }
            asked.bytes = name;
            asked.length = end;
            Row row = rows.get(asked);
            if (row == null) {
                if (!hasCapacity(above)) {
                    return;
                }
                row = new Row(Arrays.copyOf(name, end), above);
                rows.put(row, row);
                above.below++;
            }
            row.add(bytes, lasts);
            above = row;
        }
    }

    /** Returns the end of the next longer prefix, or 0 if there is none. */
    private static int end(byte[] name, int from, int length) {
        for (int i = from; i < length; i++) {
            if (name[i] == ':') {
                return i + 1;
            }
        }
        int end = 0;
        for (int i = 0; from == 0 && i < length && !(name[i] >= '0' && name[i] <= '9'); i++) {
            end = SIGNS.indexOf(name[i]) < 0 ? end : i + 1;
        }
        // A key without a digit is an individual name, not one of a series.
        return end > 0 && hasDigit(name, end, length) ? end : 0;
    }

    private static boolean hasDigit(byte[] name, int from, int length) {
        for (int i = from; i < length; i++) {
            if (name[i] >= '0' && name[i] <= '9') {
                return true;
            }
        }
        return false;
    }

    private boolean hasCapacity(Row above) {
        if (above.depth == 0) {
            if (above.below >= FIRST_MAX) {
                forgetSmallOnes();
            }
            return true;
        }
        if (above.below < BELOW_MAX && rows.size() < ALL_MAX) {
            return true;
        }
        above.undivided = true;
        rows.values().removeIf(row -> row.isBelow(above));
        return false;
    }

    private void forgetSmallOnes() {
        List<Row> first = new ArrayList<>(
                rows.values().stream().filter(row -> row.depth == 1).toList());
        first.sort(Comparator.comparingLong(row -> row.size));
        List<Row> small = first.subList(0, first.size() / 2);
        small.forEach(row -> row.forgotten = true);
        missingBytes += small.getLast().size;
        rows.values().removeIf(Row::isForgotten);
        all.below -= small.size();
    }

    long keys() {
        return all.keys;
    }

    long bytes() {
        return all.size;
    }

    long lasting() {
        return all.lasting;
    }

    /** Returns the maximum undercount of a prefix that was dropped and later reappeared. */
    long missingBytes() {
        return missingBytes;
    }

    List<KeyCounts.Prefix> prefixes() {
        List<KeyCounts.Prefix> found = new ArrayList<>(rows.size());
        for (Row row : rows.values()) {
            found.add(new KeyCounts.Prefix(
                    new String(row.bytes, StandardCharsets.ISO_8859_1), row.keys, row.size, row.lasting));
        }
        return found;
    }
}
