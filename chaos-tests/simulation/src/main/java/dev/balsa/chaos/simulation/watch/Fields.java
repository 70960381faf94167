package dev.balsa.chaos.simulation.watch;

import java.lang.reflect.Field;

/** Reads private fields of the product. That takes no lock and no simulated time. Stateless. */
final class Fields {
    private Fields() {}

    /** Follows a path of fields. */
    static Object read(Object root, String... path) {
        Object value = root;
        for (String name : path) {
            try {
                Field field = value.getClass().getDeclaredField(name);
                field.setAccessible(true);
                value = field.get(value);
            } catch (ReflectiveOperationException e) {
                throw new IllegalStateException("cannot read the field " + name + " of " + value.getClass(), e);
            }
        }
        return value;
    }
}
