package dev.balsa.chaos.simulation.cluster;

import dev.balsa.chaos.simulation.Simulator;
import dev.balsa.chaos.simulation.runtime.Scheduler;
import dev.balsa.node.replica.Replica;
import dev.balsa.node.state.SlotStates;
import dev.balsa.proto.slot.Slots;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;

/** The course of a run: the start, clients under faults, the recovery, and the checks. */
final class Trial {
    private static final int FRAMES_SHOWN = 6;
    private static final int START_SECONDS = 10;
    private static final int RECOVERY_SECONDS = 120;

    private final Scheduler scheduler;
    private final Scenario scenario;
    private final Cluster cluster;
    private final List<Load> loads = new ArrayList<>();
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
        for (Function<Cluster, Load> load : scenario.loads()) {
            loads.add(load.apply(cluster));
            loads.getLast().start();
        }

        scheduler.preempt(scenario.preemptionInterval(), scenario.preemptionNanos());
        new Nemesis(cluster, loads).run(scenario);
        scheduler.preempt(Integer.MAX_VALUE, 1);
        cluster.knobs().restoreLimits();
        cluster.log().trace("all faults have ended");

        for (Load load : loads) {
            load.stop();
        }
        Convergence.await("the controllers must finish", RECOVERY_SECONDS, () -> Convergence.unfinishedWork(cluster));
        for (Load load : loads) {
            load.check();
        }
        Convergence.await("every server must serve every group", RECOVERY_SECONDS, () -> Convergence.refusal(cluster));
        Convergence.await("the replicas must catch up", RECOVERY_SECONDS, () -> Convergence.laggingReplica(cluster));
        done = true;
    }

    boolean isDone() {
        return done;
    }

    long operations() {
        return loads.stream().mapToLong(Load::successes).sum();
    }

    /** Logs the state of every replica, and where each thread waits, unless it is an idle event loop. */
    void logState() {
        for (Server server : cluster.servers()) {
            for (Replica replica : cluster.replicas(server)) {
                SlotStates slots = replica.state().slots();
                cluster.log()
                        .trace(server + " " + replica.raft().name() + ": "
                                + replica.raft().leadership()
                                + ", members " + replica.raft().peers() + ", index " + replica.appliedIndex()
                                + ", slots "
                                + Slots.text(ReplicaWatch.held(replica)) + (slots.isMigrating() ? ", migrating" : ""));
            }
            server.signal(process -> process.threads().stream()
                    .map(Trial::productFrames)
                    .filter(frames -> !frames.isEmpty())
                    .forEach(frames -> cluster.log().trace(server + " waits in " + frames)));
        }
    }

    private static List<String> productFrames(Thread thread) {
        return Arrays.stream(thread.getStackTrace())
                .filter(frame -> frame.getClassName().matches("dev\\.balsa\\.(node|proxy)\\..*"))
                .limit(FRAMES_SHOWN)
                .map(frame -> frame.getFileName() + ":" + frame.getLineNumber())
                .toList();
    }

    void close() {
        cluster.close();
    }
}
