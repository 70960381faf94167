package dev.balsa.chaos.simulation.cluster;

import dev.balsa.chaos.simulation.runtime.SimulatedProcess;
import java.util.ArrayList;
import java.util.List;

/** Injects the faults of a scenario, each on its own thread, so that they overlap. */
final class Nemesis {
    private final Cluster cluster;
    private final List<Clients> clients;

    Nemesis(Cluster cluster, List<Clients> clients) {
        this.cluster = cluster;
        this.clients = clients;
    }

    /** Returns when all faults have healed. */
    void run(Scenario scenario) throws InterruptedException {
        List<Thread> threads = new ArrayList<>();
        for (Scenario.Injection injection : scenario.injections()) {
            threads.add(SimulatedProcess.current().spawn(() -> {
                Thread.sleep(injection.atMillis());
                injection.fault().inject(new Target(cluster, clients, injection));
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
