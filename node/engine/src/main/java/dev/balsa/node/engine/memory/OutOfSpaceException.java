package dev.balsa.node.engine.memory;

/**
 * The reserved address space is exhausted. Callers check this configured limit beforehand (see
 * {@code Keyspace.freeBytes}); the rejected change leaves the keyspace unchanged.
 */
public final class OutOfSpaceException extends RuntimeException {
    private static final long serialVersionUID = 1;

    OutOfSpaceException(long wantedBytes, long reservedBytes) {
        super("Cannot allocate " + wantedBytes + " bytes in an address space of " + reservedBytes + " bytes");
    }
}
