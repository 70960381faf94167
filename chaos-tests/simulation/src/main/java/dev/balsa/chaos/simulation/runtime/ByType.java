package dev.balsa.chaos.simulation.runtime;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A few objects that are found by their types. A list is faster than a map, because all hash codes are equal. */
final class ByType {
    private final List<Object> all = new ArrayList<>();

    <T> T add(T one) {
        all.add(one);
        return one;
    }

    <T> @Nullable T find(Class<T> type) {
        for (Object one : all) {
            if (type.isInstance(one)) {
                return type.cast(one);
            }
        }
        return null;
    }
}
