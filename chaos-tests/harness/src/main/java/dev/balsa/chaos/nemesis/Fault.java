package dev.balsa.chaos.nemesis;

import java.io.IOException;
import java.util.Random;

/**
 * A fault that can be injected and healed; an entry of {@link Faults}. Owned by the nemesis' thread.
 *
 * @param name the name on the command line
 * @param does a short description
 */
public record Fault(String name, String does, Need need, Breakage breakage) {
    /** Returns why the fault is unavailable on this machine, or an empty string. */
    public String impossible(Arena arena) {
        return need.missing(arena);
    }

    /** Returns whether the fault destroys data that a node has acknowledged. Two such faults must not overlap. */
    public boolean destroys() {
        return breakage.destroys();
    }

    /** Returns whether the fault skews clocks, in which case the expiry times of keys and locks cannot be checked. */
    public boolean bendsTime() {
        return need == Need.CLOCKS;
    }

    /** Returns whether the fault needs a cluster with the disk tier. */
    public boolean needsTier() {
        return need == Need.TIER_DISKS || need == Need.TIER_FILES;
    }

    /** Returns whether the fault needs processes to pause at tripwires. */
    public boolean needsTripwires() {
        return need == Need.TRIPWIRES || need == Need.TRIPWIRES_AND_NETWORK;
    }

    /**
     * Injects the fault.
     *
     * @return a description for the history
     */
    public String inject(Arena arena, Random random) throws IOException, InterruptedException {
        return breakage.inject(arena, random);
    }

    /** Heals the fault, including earlier injections of the same fault. */
    public void heal(Arena arena) throws IOException, InterruptedException {
        breakage.heal(arena);
    }
}
