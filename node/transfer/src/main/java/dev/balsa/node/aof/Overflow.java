package dev.balsa.node.aof;

import dev.balsa.node.engine.Keyspace;
import dev.balsa.proxy.config.MachineMemory;
import java.nio.file.Path;
import java.util.ServiceLoader;

/**
 * Lets a tool stage more data than it has memory, by giving its keyspace a temporary disk tier. The implementation is
 * found with {@link ServiceLoader}; without one, all data stays in memory.
 */
public interface Overflow {
    /** A tool may have two such keyspaces at a time. */
    long MEMORY_BYTES =
            Long.getLong("balsa.staging-memory", MachineMemory.ofThisProcess().dataLimitBytes() / 3);

    /**
     * Moves the values beyond a limit to a temporary directory, which is deleted when the keyspace is closed.
     *
     * @param beside a file whose directory is preferred for it
     */
    void attach(Keyspace keyspace, long memoryBytes, Path beside);

    /** Returns an empty keyspace for the data of a file. */
    static Keyspace keyspaceFor(Path file) {
        Keyspace keyspace = new Keyspace(16_384, MachineMemory.ofThisProcess().arenaBytes());
        ServiceLoader.load(Overflow.class, Overflow.class.getClassLoader())
                .findFirst()
                .ifPresent(overflow -> overflow.attach(keyspace, MEMORY_BYTES, file));
        return keyspace;
    }
}
