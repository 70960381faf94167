package dev.balsa.raft.jraft.patch;

import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.reflect.Field;

/**
 * Reaches what JRaft and its Disruptor keep to themselves. The names that are asked for are those of JRaft 1.4.1 and
 * Disruptor 3.3.7; with others no replica starts. Functions.
 */
public final class Internals {
    private Internals() {}

    static Field field(Class<?> owner, String name) throws ReflectiveOperationException {
        Field field = owner.getDeclaredField(name);
        field.setAccessible(true);
        return field;
    }

    static Object valueOf(Object owner, String name) throws ReflectiveOperationException {
        return field(owner.getClass(), name).get(owner);
    }

    public static Object staticValue(Class<?> owner, String name) throws ReflectiveOperationException {
        return field(owner, name).get(null);
    }

    /** Reads a field of an object of a hidden class: {@code (Object) -> type}. */
    static MethodHandle getter(String owner, String name, Class<?> type) {
        try {
            MethodHandle getter = MethodHandles.lookup().unreflectGetter(field(Class.forName(owner), name));
            return getter.asType(getter.type().changeParameterType(0, Object.class).changeReturnType(type));
        } catch (ReflectiveOperationException e) {
            throw unknown(e);
        }
    }

    /** Writes one: {@code (Object, the field's type) -> void}. */
    public static MethodHandle setter(String owner, String name) {
        try {
            MethodHandle setter = MethodHandles.lookup().unreflectSetter(field(Class.forName(owner), name));
            return setter.asType(setter.type().changeParameterType(0, Object.class));
        } catch (ReflectiveOperationException e) {
            throw unknown(e);
        }
    }

    public static IllegalStateException unknown(ReflectiveOperationException cause) {
        return new IllegalStateException("this JRaft is not the one that Balsa knows", cause);
    }
}
