package dev.balsa.chaos.nemesis;

import java.io.IOException;
import java.util.Random;

/**
 * A way to break a cluster, and to mend it again: a row of {@link Faults}. Owned by the nemesis' thread.
 *
 * @param name as on the command line
 * @param does what it does, in a few words
 */
public record Fault(String name, String does, Need need, Breakage breakage) {
    /** Why it cannot be done here, empty if it can. */
    public String impossible(Arena arena) {
        return need.missing(arena);
    }

    /** Whether what a node had acknowledged is gone for good: then nothing else of this kind may happen meanwhile. */
    public boolean destroys() {
        return breakage.destroys();
    }

    /** Whether clocks are wrong, now or later: then nothing can be said about when keys and locks end. */
    public boolean bendsTime() {
        return need == Need.CLOCKS;
    }

    /** Whether processes have to stop at steps for it. */
    public boolean needsTripwires() {
        return need == Need.TRIPWIRES || need == Need.TRIPWIRES_AND_NETWORK;
    }

    /** Breaks something. @return what exactly, for the history */
    public String inject(Arena arena, Random random) throws IOException, InterruptedException {
        return breakage.inject(arena, random);
    }

    /** Mends it; whatever else had been broken by the same fault is whole, too. */
    public void heal(Arena arena) throws IOException, InterruptedException {
        breakage.heal(arena);
    }
}
