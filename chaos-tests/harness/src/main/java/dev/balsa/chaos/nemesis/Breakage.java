package dev.balsa.chaos.nemesis;

import java.io.IOException;
import java.util.Random;

/** The injection and healing of a fault. Owned by the nemesis' thread. */
interface Breakage {
    /** Returns whether the fault destroys data that a node has acknowledged. Two such faults must not overlap. */
    default boolean destroys() {
        return false;
    }

    /**
     * Injects the fault.
     *
     * @return a description for the history
     */
    String inject(Arena arena, Random random) throws IOException, InterruptedException;

    /** Heals the fault, including earlier injections of the same fault. */
    void heal(Arena arena) throws IOException, InterruptedException;
}
