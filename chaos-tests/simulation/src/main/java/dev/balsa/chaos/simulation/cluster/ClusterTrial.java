package dev.balsa.chaos.simulation.cluster;

import dev.balsa.chaos.simulation.trial.Choices;
import dev.balsa.chaos.simulation.trial.Episode;
import dev.balsa.chaos.simulation.trial.Host;
import dev.balsa.chaos.simulation.trial.LastingSlowness;
import dev.balsa.chaos.simulation.trial.Progress;
import dev.balsa.chaos.simulation.trial.Testbed;
import dev.balsa.chaos.simulation.trial.Trial;
import dev.balsa.chaos.simulation.watch.ReplicaWatch;
import dev.balsa.node.replica.Replica;
import dev.balsa.proto.slot.Slots;
import java.io.IOException;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/** A run of the cluster tier: nodes, proxies and workloads, under the faults of a {@link Scenario}. */
public final class ClusterTrial implements Trial<Cluster>, LastingSlowness.Service {
    private static final int START_SECONDS = 20;
    private static final int RECOVERY_SECONDS = 120;
    private static final int CALM_MILLIS = 200;
    private static final int STABLE_LEADER_SECONDS = 30;

    private final Scenario scenario;
    private final Cluster cluster;
    private final Optional<LastingSlowness> slowness;

    public ClusterTrial(Testbed testbed, Choices choices) {
        this.scenario = new Scenario(choices);
        this.cluster = new Cluster(testbed, scenario);
        this.slowness = scenario.isDestructive() ? Optional.empty() : LastingSlowness.choose(testbed, choices);
    }

    @Override
    public Cluster system() {
        return cluster;
    }

    @Override
    public String topology() {
        return scenario.topology();
    }

    @Override
    public void start() throws IOException, InterruptedException {
        cluster.knobs().largerSegments();
        cluster.startNodes();
        Progress.await("the cluster must start", START_SECONDS, () -> Convergence.incompleteGroup(cluster));
        cluster.startProxies();
        if (scenario.hasAllFeatures()) {
            // The first faults then meet open links, sessions and cached log times.
            awaitService();
        }
        for (Function<Cluster, Load> load : scenario.loads()) {
            cluster.loads().add(load.apply(cluster));
            cluster.loads().getLast().start();
        }
    }

    @Override
    public void plan(Episode<Cluster> episode) {
        scenario.plan(episode);
    }

    @Override
    public void beginEpisode() {
        cluster.beginEpisode();
    }

    @Override
    public void note(String event) {
        cluster.loads().forEach(load -> load.note(event));
    }

    /** A cluster under destructive clients may be full or blocked by design. */
    @Override
    public void settle() throws InterruptedException {
        if (!scenario.isDestructive()) {
            cluster.knobs().tinyPieces(false);
            awaitControllers();
            awaitService();
            // A node that was removed while it was down may have started only now, and has yet to exit.
            awaitControllers();
            cluster.stayCalm(CALM_MILLIS);
        }
    }

    private void awaitControllers() throws InterruptedException {
        Progress.await("the controllers must finish", RECOVERY_SECONDS, () -> {
            cluster.retireStrandedNodes();
            return Convergence.unfinishedWork(cluster);
        });
        cluster.restartStrandedProxies();
    }

    private void awaitService() throws InterruptedException {
        Progress.await("every server must serve every group", RECOVERY_SECONDS, () -> Convergence.refusal(cluster));
    }

    @Override
    public void finish() throws IOException, InterruptedException {
        cluster.knobs().tinyPieces(false);
        for (Load load : cluster.loads()) {
            load.stop();
        }
        awaitControllers();
        for (Load load : cluster.loads()) {
            load.check();
        }
        awaitService();
        if (slowness.isPresent()) {
            // The workloads have ended, because their checks allow only for the delays of an episode.
            slowness.get().endure(this, STABLE_LEADER_SECONDS);
            awaitControllers();
        }
        Progress.await("the replicas must catch up", RECOVERY_SECONDS, () -> Convergence.laggingReplica(cluster));
        Progress.await("the queues must be empty", RECOVERY_SECONDS, cluster::leak);
    }

    @Override
    public void awaitWrites(int seconds, Predicate<Host> among) throws InterruptedException {
        for (Server server : cluster.servers().stream().filter(among).toList()) {
            Progress.await(
                    "every server must serve writes",
                    seconds,
                    () -> Convergence.refusal(cluster, server, Convergence.WRITES));
        }
    }

    @Override
    public boolean survivesOneFailure() {
        return Convergence.survivesOneFailure(cluster);
    }

    @Override
    public long operations() {
        return cluster.loads().stream().mapToLong(Load::successes).sum();
    }

    @Override
    public void logState() {
        for (Server server : cluster.servers()) {
            for (Replica replica : cluster.replicas(server)) {
                cluster.log()
                        .trace(server + " " + Replica.name(replica.id()) + ": index " + replica.appliedIndex()
                                + ", slots "
                                + Slots.text(ReplicaWatch.held(replica))
                                + (replica.state().slots().isMigrating() ? ", migrating" : ""));
            }
        }
    }
}
