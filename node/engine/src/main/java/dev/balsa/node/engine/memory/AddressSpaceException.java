package dev.balsa.node.engine.memory;

/** The operating system refused to reserve address space or to release memory. */
public final class AddressSpaceException extends RuntimeException {
    private static final long serialVersionUID = 1;

    public AddressSpaceException(String message) {
        super(message);
    }
}
