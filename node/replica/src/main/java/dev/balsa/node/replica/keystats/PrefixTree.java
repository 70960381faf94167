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
 * Sums over keys by how their names begin: {@code app:}, {@code app:cart:}. A prefix ends with a colon; in a name
 * without one with the last {@code . / - _ |} or {@code #} before its first digit, as in {@code session-17}.
 *
 * <p>Bounded: a prefix below which are very many others, such as {@code user:} with {@code user:1042:}, is not divided.
 * Of the first ones there can be too many as well: then the smaller half is forgotten, and {@link #missingBytes} grows.
 * Any other sum is exact.
 */
final class PrefixTree {
    private static final String SIGNS = "./-_|#";
    private static final int DEPTH = 3;
    private static final int FIRST_MAX = 1_000;
    private static final int BELOW_MAX = 100;
    private static final int ALL_MAX = 4_000;
    /** A name is looked at up to here. */
    static final int NAME_MAX_BYTES = 128;

    /** A prefix, to be found by its bytes. */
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
        /** 0 = of all keys, 1 = of a first prefix. */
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
     * @param name its first bytes
     * @param bytes of key and value
     * @param lasts whether it has no deadline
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

    /** Where the next longer prefix ends, 0 = there is none. */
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
        // What has no digit is a name, not one of many.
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
        List<Row> first = new ArrayList<>(rows.values().stream().filter(row -> row.depth == 1).toList());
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

    /** What a prefix may lack at most because it was forgotten and came again. */
    long missingBytes() {
        return missingBytes;
    }

    List<KeyCounts.Prefix> prefixes() {
        List<KeyCounts.Prefix> found = new ArrayList<>(rows.size());
        for (Row row : rows.values()) {
            found.add(new KeyCounts.Prefix(new String(row.bytes, StandardCharsets.ISO_8859_1), row.keys, row.size,
                    row.lasting));
        }
        return found;
    }
}
