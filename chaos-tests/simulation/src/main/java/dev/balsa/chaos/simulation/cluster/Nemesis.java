package dev.balsa.chaos.simulation.cluster;

import dev.balsa.chaos.simulation.runtime.SimulatedProcess;
import java.util.ArrayList;
import java.util.List;

/** Injects the faults of a scenario, each on its own thread, so that they overlap. */
final class Nemesis {
    private static final int TRIGGER_MILLIS = 3_000;

    private final Cluster cluster;
    private final List<Load> loads;

    Nemesis(Cluster cluster, List<Load> loads) {
        this.cluster = cluster;
        this.loads = loads;
    }

    /** Returns when all faults have healed. */
    void run(Scenario scenario) throws InterruptedException {
        List<Thread> threads = new ArrayList<>();
        for (Scenario.Injection injection : scenario.injections()) {
            threads.add(SimulatedProcess.current().spawn(() -> {
                Thread.sleep(injection.atMillis());
                Target target = new Target(cluster, loads, injection);
                if (injection.trigger() != null) {
                    target.await(injection.trigger(), TRIGGER_MILLIS);
                }
                String name = injection.fault() + "-" + injection.seed();
                loads.forEach(load -> load.note(name));
                injection.fault().inject(target);
                loads.forEach(load -> load.note("heal-" + name));
            }));
        }
        Thread.sleep(scenario.millis());
        for (Thread thread : threads) {
            thread.join();
        }
        for (Server server : cluster.servers()) {
            server.signal(SimulatedProcess::resume);
            server.start(0);
        }
    }
}
