package dev.balsa.node.lua;

import org.jspecify.annotations.Nullable;

/** Queries on the first {@code used} elements of a table's arrays. Stateless. */
final class TableContents {
    private TableContents() {}

    /** The number of non-nil values. */
    static int count(@Nullable Object[] values, int used) {
        int count = 0;
        for (int i = 0; i < used; i++) {
            count += values[i] != null ? 1 : 0;
        }
        return count;
    }

    /** True if any key is a number. */
    static boolean hasNumbers(@Nullable Object[] keys, int used) {
        for (int i = 0; i < used; i++) {
            if (keys[i] instanceof Double) {
                return true;
            }
        }
        return false;
    }

    /** As {@link LuaTable#largestIndex}. */
    static double largestIndex(@Nullable Object[] array, @Nullable Object[] keys, @Nullable Object[] values, int used) {
        double most = 0;
        for (int i = 0; i < used; i++) {
            if (values[i] == null) {
                continue;
            }
            if (!(keys[i] instanceof Double d) || d < 1 || Math.floor(d) != d) {
                return -1;
            }
            most = Math.max(most, d);
        }
        int last = array.length;
        while (last > most && array[last - 1] == null) {
            last--;
        }
        return Math.max(most, last);
    }
}
