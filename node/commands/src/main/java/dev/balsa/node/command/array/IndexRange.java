package dev.balsa.node.command.array;

import dev.balsa.node.command.call.Call;
import dev.balsa.node.type.array.ArrayReader;

/** The indexes from {@code start} to {@code end}, inclusive, which descend if the end is lower. Immutable. */
record IndexRange(long start, long end) {
    /** Parses arguments {@code i} and {@code i + 1}. */
    static IndexRange of(Call call, int i) {
        return new IndexRange(ArrayArguments.index(call, i), ArrayArguments.index(call, i + 1));
    }

    boolean descends() {
        return Long.compareUnsigned(start, end) > 0;
    }

    IndexRange ascending() {
        return descends() ? new IndexRange(/* start= */ end, /* end= */ start) : this;
    }

    /** Moves a reader to the first element in the range. */
    boolean first(ArrayReader array) {
        return (descends() ? array.floor(start) : array.ceiling(start)) && hasNotPassed(array);
    }

    /** Moves a reader to the next element in the range. */
    boolean next(ArrayReader array) {
        return (descends() ? array.previous() : array.next()) && hasNotPassed(array);
    }

    private boolean hasNotPassed(ArrayReader array) {
        int order = Long.compareUnsigned(array.index(), end);
        return descends() ? order >= 0 : order <= 0;
    }
}
