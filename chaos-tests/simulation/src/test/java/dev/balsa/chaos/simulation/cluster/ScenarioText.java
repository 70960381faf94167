package dev.balsa.chaos.simulation.cluster;

import dev.balsa.chaos.simulation.Simulator;

/** Describes what a seed chooses, without running it. */
public final class ScenarioText {
    private ScenarioText() {}

    /** Returns the topology and the parts, each on a line. */
    public static String of(long seed) {
        Scenario scenario = new Scenario(new Simulator.Run(seed));
        return scenario.topology() + "\n" + String.join("\n", scenario.parts().values());
    }
}
