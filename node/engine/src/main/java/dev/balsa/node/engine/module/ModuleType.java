package dev.balsa.node.engine.module;

import dev.balsa.node.engine.value.ValueSpace;
import java.io.IOException;
import java.util.ServiceLoader;

/**
 * A value type that Redis implements in a module. Implementations are found with {@link ServiceLoader}.
 *
 * <p>A value is either packed bytes in its key's block, or a {@link ModuleValue}. Its RDB fields must be its whole
 * state: a value that was written and read again behaves exactly like the original. Snapshots, DUMP, digests, slot
 * migration and cross-group transactions are then all derived from {@link #read} and {@link #write}. The fields
 * must fit into a string of 512 MB.
 */
public interface ModuleType {
    /** The RDB type of all modules. The name of the module follows it, and each field begins with its kind. */
    int RDB_MODULE = 7;

    int RDB_ARRAY = 28;

    /** Returns the nine letters that identify the type in an RDB file and in the reply of TYPE. */
    String name();

    /** Returns the lower-case word for the type in key statistics. */
    String label();

    /** Returns the group of its commands in COMMAND DOCS. */
    default String commandGroup() {
        return label();
    }

    /** Returns the reply of OBJECT ENCODING. */
    default String encoding() {
        return "raw";
    }

    /** A type that Redis has built in has an RDB type of its own, a name of any length, and fields without kinds. */
    default int rdbType() {
        return RDB_MODULE;
    }

    /** Returns the version of the fields that {@link #write} produces. */
    int version();

    /** Returns false if the fields are Balsa's own, so that no other server can load them. */
    default boolean hasRedisFormat() {
        return true;
    }

    /** Returns whether {@link #read} supports a version. */
    default boolean reads(int version) {
        return version == version();
    }

    /** Reads and validates a value. No memory stays allocated if this throws. */
    ModuleValue read(ModuleInput in, int version, ValueSpace space) throws IOException;

    /** Writes the fields of a value. A snapshot calls this on its own thread. */
    void write(ModuleView value, ModuleOutput out) throws IOException;

    /** Returns the part of a value that the same commands also produce in Redis. */
    default SharedContent sharedContent(ModuleView value) {
        return SharedContent.of(value.digest());
    }
}
