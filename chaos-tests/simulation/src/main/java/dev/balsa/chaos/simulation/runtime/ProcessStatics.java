package dev.balsa.chaos.simulation.runtime;

import java.lang.reflect.Method;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/**
 * The static fields of which each simulated process has its own copy. The class loader redirects their accesses here,
 * and gives their classes a copy of the static initializer, which runs when a process first reads such a field.
 */
public final class ProcessStatics {
    private final Map<String, Object> values = new HashMap<>();

    private ProcessStatics() {}

    private static Map<String, Object> values() {
        return SimulatedProcess.current().local(ProcessStatics.class, ProcessStatics::new).values;
    }

    public static Object get(Class<?> owner, String initializer, String field) throws ReflectiveOperationException {
        Map<String, Object> values = values();
        if (!values.containsKey(field)) {
            Method method = owner.getDeclaredMethod(initializer);
            method.setAccessible(true);
            method.invoke(null);
        }
        return Objects.requireNonNull(values.get(field), field);
    }

    public static void put(Object value, String field) {
        values().put(field, value);
    }
}
