package dev.balsa.node.replica;

import dev.balsa.proto.resp.Args;
import java.nio.ByteBuffer;

/** Follows the commands that a replica applies, to identify and skip one that ends it. Owned by the group's loop. */
public interface CommandGuard {
    CommandGuard NONE = new CommandGuard() {};

    default void beginEntry(long index, ByteBuffer data) {}

    /** Called before each command of the entry. Returns whether it must not run. */
    default boolean isQuarantined(Args args) {
        return false;
    }

    /** Returns the position of the current command, as {@code skip-commands} names it. */
    default String position() {
        return "";
    }

    /** Called when the entry has been applied. Returns whether a command of it was quarantined. */
    default boolean endEntry() {
        return false;
    }

    /** Called when the current entry has thrown, and the replica stops. */
    default void failed() {}
}
