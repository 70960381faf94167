package dev.balsa.chaos.simulation.cluster;

import dev.balsa.chaos.simulation.Simulator;
import dev.balsa.chaos.simulation.runtime.Scheduler;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The course of a run: the start, clients under faults, the recovery, and the checks. */
final class Trial {
    private static final int START_SECONDS = 10;
    private static final int RECOVERY_SECONDS = 120;

    private final Scheduler scheduler;
    private final Scenario scenario;
    private final Cluster cluster;
    private final List<Clients> clients = new ArrayList<>();
    private boolean done;

    Trial(Scheduler scheduler, Simulator.Run run, Path directory, SimulatedLog log) throws IOException {
        this.scheduler = scheduler;
        this.scenario = new Scenario(run);
        this.cluster = new Cluster(scheduler, scenario, directory, log);
    }

    Scenario scenario() {
        return scenario;
    }

    void start() {
        Thread _ = cluster.clientMachine().start("test").spawn(this::run);
    }

    private void run() throws IOException, InterruptedException {
        cluster.startNodes();
        Convergence.await("the cluster must start", START_SECONDS, () -> Convergence.incompleteGroup(cluster));
        cluster.startProxies();
        for (Scenario.Load load : scenario.loads()) {
            clients.add(new Clients(load, cluster));
            clients.getLast().first();
        }

        clients.forEach(Clients::start);
        scheduler.preempt(scenario.preemptionInterval(), scenario.preemptionNanos());
        new Nemesis(cluster, clients).run(scenario);
        scheduler.preempt(Integer.MAX_VALUE, 1);
        cluster.log().say("all faults have ended");

        for (Clients each : clients) {
            each.stop();
        }
        Convergence.await("the controllers must finish", RECOVERY_SECONDS, () -> Convergence.unfinishedWork(cluster));
        for (Clients each : clients) {
            each.last();
            each.check();
        }
        Convergence.await("the replicas must catch up", RECOVERY_SECONDS, () -> Convergence.laggingReplica(cluster));
        done = true;
    }

    boolean isDone() {
        return done;
    }

    long operations() {
        return clients.stream().mapToLong(Clients::successes).sum();
    }

    void close() {
        cluster.close();
    }
}
