package dev.balsa.chaos.simulation.watch;

import dev.balsa.node.engine.Database;
import dev.balsa.node.engine.EntryView;
import dev.balsa.node.engine.Keyspace;
import java.io.IOError;
import java.lang.reflect.Method;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Reads values as a snapshot does, so that a check leaves a cold value in the disk tier. Stateless. */
final class Entries {
    private Entries() {}

    static void visit(Keyspace keyspace, Database database, long reference, Consumer<EntryView> visitor) {
        if (!database.isCold(reference)) {
            visitor.accept(database.entry(reference));
            return;
        }
        Object reader = call(keyspace.tier(), "coldEntries");
        try {
            var _ = call(reader, "visit", call(database, "at", reference), visitor);
        } finally {
            var _ = call(reader, "close");
        }
    }

    /** Calls a method that is private to the engine. The error of a damaged record passes unchanged. */
    private static Object call(Object receiver, String name, Object... arguments) {
        Method method = Stream.<Class<?>>iterate(receiver.getClass(), Objects::nonNull, Class::getSuperclass)
                .flatMap(type -> Stream.of(type.getDeclaredMethods()))
                .filter(one -> one.getName().equals(name) && one.getParameterCount() == arguments.length)
                .findFirst()
                .orElseThrow();
        try {
            method.setAccessible(true);
            return method.invoke(receiver, arguments);
        } catch (ReflectiveOperationException e) {
            if (e.getCause() instanceof IOError damage) {
                throw damage;
            }
            throw new IllegalStateException("cannot call " + method, e);
        }
    }
}
