package dev.balsa.chaos.simulation;

import java.util.BitSet;

/**
 * What the sources of a mutation build call at each mutant (a mutant schema: Untch, Offutt and Harrold, 1993). Each
 * mutant, active or not, records whether it differs from the original in the run.
 */
public final class MutantSwitch {
    private static BitSet active = new BitSet();
    private static BitSet effective = new BitSet();

    private MutantSwitch() {}

    /** Activates mutants for the next run. Returns the set that receives the mutants that matter in that run. */
    static BitSet activate(BitSet mutants) {
        active = mutants;
        effective = new BitSet();
        return effective;
    }

    /** Called where a mutant differs from the original. */
    public static boolean isActive(int mutant) {
        effective.set(mutant);
        return active.get(mutant);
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
