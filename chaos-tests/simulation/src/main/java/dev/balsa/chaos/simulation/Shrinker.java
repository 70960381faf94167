package dev.balsa.chaos.simulation;

import java.io.IOException;
import java.util.SortedSet;
import java.util.TreeSet;

/** Removes the parts of a failing run that its failure does not need. Stateless. */
final class Shrinker {
    private Shrinker() {}

    /**
     * Leaves out one part at a time, until no further one can go. The faults come last and are tried first, because the
     * run stays the same up to the first fault that is left out.
     */
    static Simulator.Run shrink(Simulator simulator, Simulator.Run failing) throws IOException {
        Simulator.Run smallest = failing;
        for (int before = -1; smallest.without().size() > before; ) {
            before = smallest.without().size();
            for (int part : simulator.run(smallest, null).parts().reversed().keySet()) {
                SortedSet<Integer> without = new TreeSet<>(smallest.without());
                without.add(part);
                Simulator.Run smaller = new Simulator.Run(failing.seed(), without);
                smallest = simulator.run(smaller, null).passed() ? smallest : smaller;
            }
        }
        return smallest;
    }
}
