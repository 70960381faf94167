package dev.balsa.chaos.simulation;

import java.util.BitSet;

/**
 * What the sources of a mutation build call at each mutant (a mutant schema: Untch, Offutt and Harrold, 1993). At most
 * one mutant is active. The others record whether they would have changed the run.
 */
public final class MutantSwitch {
    static final int NONE = -1;

    private static int active = NONE;
    private static BitSet effective = new BitSet();

    private MutantSwitch() {}

    /** Activates a mutant for the next run. Returns the set that receives the mutants that matter in that run. */
    static BitSet activate(int mutant) {
        active = mutant;
        effective = new BitSet();
        return effective;
    }

    /** Called where a mutant differs from the original. */
    public static boolean isActive(int mutant) {
        effective.set(mutant);
        return mutant == active;
    }

    public static boolean force(int mutant, boolean forced, boolean original) {
        return original != forced && isActive(mutant) ? forced : original;
    }

    /** Compares like {@link Long#compare}, but the mutant reports equal numbers as {@code tie}. */
    public static int compare(int mutant, int tie, long left, long right) {
        return left == right && isActive(mutant) ? tie : Long.compare(left, right);
    }

    public static int compare(int mutant, int tie, double left, double right) {
        return left == right && isActive(mutant) ? tie : Double.compare(left, right);
    }

    public static int one(int mutant) {
        return isActive(mutant) ? 0 : 1;
    }
}
