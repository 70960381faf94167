package dev.balsa.node.engine.rdb;

/** Listener for the contents of a file other than its keys. It may throw to abort the load. */
public interface RdbListener extends RdbProgress {
    /** Called for each AUX field. The names are Redis', or Balsa's if they begin with {@code balsa-}. */
    void field(String name, byte[] value);

    /** Called when a defect in a file from another server was repaired or skipped. */
    default void repaired(String what) {}
}
