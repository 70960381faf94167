package dev.balsa.chaos.simulation;

import java.io.IOException;
import java.util.SortedSet;
import java.util.TreeSet;

/** Removes the parts of a failing run that its failure does not need. Stateless. */
final class Shrinker {
    private Shrinker() {}

    /**
     * Leaves out one part at a time. The faults come last and are tried first, because the run stays the same up to the
     * first fault that is left out.
     */
    static Simulator.Run shrink(Simulator simulator, Simulator.Run failing) throws IOException {
        Simulator.Outcome outcome = simulator.run(failing, null);
        Simulator.Run smallest = new Simulator.Run(failing.seed(), failing.without(), outcome.episodes());
        for (int part : simulator.plan(smallest).parts().reversed().keySet()) {
            SortedSet<Integer> without = new TreeSet<>(smallest.without());
            without.add(part);
            Simulator.Outcome smaller =
                    simulator.run(new Simulator.Run(failing.seed(), without, smallest.episodes()), null);
            if (!smaller.passed()) {
                smallest = new Simulator.Run(failing.seed(), without, smaller.episodes());
            }
        }
        return smallest;
    }
}
