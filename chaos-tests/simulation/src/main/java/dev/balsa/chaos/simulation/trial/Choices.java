package dev.balsa.chaos.simulation.trial;

import dev.balsa.chaos.simulation.Simulator;
import java.util.List;
import java.util.Random;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;

/** The random choices of a seed. Some are numbered parts, which a run can leave out without changing the others. */
public final class Choices {
    public final Random random;

    private final Simulator.Run run;
    private final SortedMap<Integer, String> parts = new TreeMap<>();
    private int count;

    public Choices(Simulator.Run run) {
        this.run = run;
        // Consecutive seeds of Random begin with similar numbers.
        this.random = new Random(new SplittableRandom(run.seed()).split().nextLong());
    }

    public long seed() {
        return run.seed();
    }

    public <T> T any(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    public int pick(int... choices) {
        return choices[random.nextInt(choices.length)];
    }

    public boolean oneIn(int odds) {
        return random.nextInt(odds) == 0;
    }

    /** Numbers a part, and returns whether the run has it. */
    public boolean includes(String description) {
        boolean included = !run.without().contains(++count);
        if (included) {
            parts.put(count, description);
        }
        return included;
    }

    SortedMap<Integer, String> parts() {
        return parts;
    }
}
