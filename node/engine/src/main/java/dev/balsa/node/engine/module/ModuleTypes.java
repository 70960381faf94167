package dev.balsa.node.engine.module;

import java.util.ArrayList;
import java.util.List;
import java.util.ServiceLoader;
import org.jspecify.annotations.Nullable;

/** The registry of module types. A packed value begins with the number of its type here, which is never stored. */
public final class ModuleTypes {
    private static final List<ModuleType> ALL = load();

    private ModuleTypes() {}

    private static List<ModuleType> load() {
        List<ModuleType> types = new ArrayList<>();
        ServiceLoader.load(ModuleType.class, ModuleType.class.getClassLoader()).forEach(types::add);
        return List.copyOf(types);
    }

    /** Returns the registered instance of a type. */
    public static <T extends ModuleType> T of(Class<T> implementation) {
        for (ModuleType type : ALL) {
            if (implementation.isInstance(type)) {
                return implementation.cast(type);
            }
        }
        throw new IllegalStateException(implementation.getName() + " is missing from META-INF/services");
    }

    public static @Nullable ModuleType named(String name) {
        for (ModuleType type : ALL) {
            if (type.name().equals(name)) {
                return type;
            }
        }
        return null;
    }

    /** Returns the type with this {@link ModuleType#commandGroup}, or null. */
    public static @Nullable ModuleType ofCommandGroup(String group) {
        for (ModuleType type : ALL) {
            if (type.commandGroup().equals(group)) {
                return type;
            }
        }
        return null;
    }

    /** Returns the type that has an RDB type of its own, or null. */
    public static @Nullable ModuleType ofRdbType(int code) {
        for (ModuleType type : ALL) {
            if (type.rdbType() == code && code != ModuleType.RDB_MODULE) {
                return type;
            }
        }
        return null;
    }

    public static ModuleType numbered(int number) {
        return ALL.get(number);
    }

    public static int number(ModuleType type) {
        return ALL.indexOf(type);
    }
}
