package dev.balsa.chaos.simulation.trial;

import java.io.IOException;
import java.util.Locale;

/** Something that happens to a system of type {@code T}: a failure, or the command of an operator. */
@FunctionalInterface
public interface Fault<T> {
    /** Returns when the fault has healed. */
    void inject(T system, Target target) throws IOException, InterruptedException;

    /** Returns the name of a constant as it appears in the description of a seed. */
    static String nameOf(Enum<?> fault) {
        return fault.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
