package dev.balsa.node.engine.value;

/** The content of a new stream entry: alternating fields and values, as slices of one array. */
public interface StreamFields {
    int count();

    byte[] array();

    /** The offset of the {@code i}-th string: field 0, value 0, field 1 ... */
    int offset(int i);

    /** Bytes of the {@code i}-th string. */
    int length(int i);
}
