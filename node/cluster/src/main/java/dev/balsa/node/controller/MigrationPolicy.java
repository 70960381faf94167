package dev.balsa.node.controller;

import java.io.IOException;

/** The settings of a node that restrict slot migration. Thread-safe. */
public interface MigrationPolicy {
    /** Allows every migration. */
    MigrationPolicy UNRESTRICTED = new MigrationPolicy() {};

    /** Returns the cause and the remedy if slots may not migrate now, otherwise an empty string. */
    default String refusal() {
        return "";
    }

    /** @throws IOException with the {@link #refusal}, if there is one */
    default void check() throws IOException {
        String refusal = refusal();
        if (!refusal.isEmpty()) {
            throw new IOException(refusal);
        }
    }

    /** Returns whether the change feed is enabled, so that both groups must record each handover. */
    default boolean hasFeed() {
        return false;
    }
}
