package dev.balsa.chaos.nemesis;

import dev.balsa.chaos.cluster.NodeProcess;
import dev.balsa.chaos.cluster.TestCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A cluster's life cycle in a few minutes. The cluster is upgraded, rolled back and upgraded again, gains two nodes and
 * doubles its groups, has every node replaced, and shrinks to its original size. Meanwhile one node at a time is
 * killed, paused or partitioned, so a quorum always remains. Owned by the nemesis' thread.
 */
public final class Journey {
    /** The number of nodes that are added temporarily. */
    private static final int MORE_NODES = 2;

    private static final int TIMEOUT_SECONDS = 180;

    private final Arena arena;
    private final TestCluster cluster;
    private final Random random;
    private final Stage stage;
    private final List<Fault> atSteps;
    private final List<Fault> atLeader;
    private int turn;

    /** The callbacks through which the journey injects faults and reports progress. */
    public interface Stage {
        /** Injects and heals a fault, and records both. */
        void suffer(Fault fault) throws InterruptedException;

        /** Reports a step of the journey. */
        void did(String what);
    }

    public Journey(Arena arena, Random random, Stage stage) {
        this.arena = arena;
        this.cluster = arena.cluster();
        this.random = random;
        this.stage = stage;
        this.atSteps = possible("move-kill", "move-pause", "move-cut");
        this.atLeader = List.of(Harm.values()).subList(0, atSteps.size()).stream()
                .map(Journey::atLeader)
                .toList();
    }

    /** Returns the total number of nodes that the journey uses. */
    public static int nodesInAll(int atFirst) {
        return 2 * (atFirst + MORE_NODES);
    }

    private List<Fault> possible(String... names) {
        return Faults.named(List.of(names)).stream()
                .filter(fault -> fault.impossible(arena).isEmpty())
                .toList();
    }

    private static Fault atLeader(Harm harm) {
        return new Fault(
                "first-group", "kill, pause or isolate the leader of the metadata group", Need.NOTHING, new Breakage() {
                    @Override
                    public String inject(Arena arena, Random random) throws IOException, InterruptedException {
                        NodeProcess leader =
                                AtMoveStep.leader(arena, Operator.report(arena.any(random)), 0, arena.any(random));
                        harm.to(leader, arena);
                        return Victims.names(List.of(leader)) + ", " + harm;
                    }

                    @Override
                    public void heal(Arena arena) throws IOException, InterruptedException {
                        harm.heal(arena);
                    }
                });
    }

    /**
     * Runs the journey.
     *
     * @param seconds the maximum time for injecting faults at migration steps; this phase ends earlier once every fault
     *     has hit every step
     * @param from the launcher of the release that the nodes run at first, or null for this build
     * @throws IllegalStateException if a step does not complete
     */
    public void play(int groups, int seconds, @Nullable Path from) throws IOException, InterruptedException {
        int nodes = arena.size();
        roll(null);
        if (from != null) {
            suffer(atLeader);
            roll(from);
            stage.did("all nodes are rolled back");
            roll(null);
        }
        for (int i = 0; i < MORE_NODES; i++) {
            NodeProcess _ = join();
            suffer(atLeader);
        }
        insist("finalize-upgrade");
        change(atLeader, "replicas", "3");
        change(atSteps, "groups", Integer.toString(2 * groups));
        long until = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
        for (int i = 0; i < atSteps.size() * AtMoveStep.turns() && System.nanoTime() < until; i++) {
            suffer(atSteps);
        }
        for (NodeProcess old : List.copyOf(cluster.nodes())) {
            replace(old, old.number() % 2 == 0);
        }
        change(atSteps, "groups", Integer.toString(groups));
        while (arena.size() > nodes) {
            NodeProcess leaving = arena.any(random);
            cluster.retire(leaving);
            insist("remove", leaving.ports().clusterAddress(), "--wait", "60");
        }
        change(atLeader, "replicas", "all");
        roll(null);
    }

    /** Performs a rolling restart onto a release, or onto this build if null, stopping each node when that is safe. */
    private void roll(@Nullable Path launcher) throws IOException, InterruptedException {
        for (NodeProcess node : arena.shuffled(random)) {
            insist("may-stop", node.ports().clusterAddress(), "--wait", "60");
            node.stop();
            node.launcher(launcher);
            node.start();
            awaitWhole();
        }
    }

    private NodeProcess join() throws IOException, InterruptedException {
        NodeProcess added = cluster.addNode(arena.any(random));
        added.start();
        arena.awaitAllServe();
        stage.did("node " + added.number() + " has joined");
        return added;
    }

    private void replace(NodeProcess old, boolean dead) throws IOException, InterruptedException {
        NodeProcess next = join();
        awaitWhole();
        cluster.retire(old);
        if (dead) {
            old.kill();
        }
        insist("replace", old.ports().clusterAddress(), next.ports().clusterAddress(), "--wait", "60");
        suffer(atLeader);
    }

    /** Requests a change, injects faults while it runs, and waits for it to complete. */
    private void change(List<Fault> faults, String verb, String to) throws InterruptedException {
        insist(verb, to);
        for (int i = 0; i < faults.size(); i++) {
            suffer(faults);
        }
        insist(verb, to, "--wait", "60");
    }

    private void suffer(List<Fault> faults) throws InterruptedException {
        stage.suffer(faults.get(turn++ % faults.size()));
        awaitWhole();
    }

    /** Waits until every node serves and the cluster can lose any one of them. */
    private void awaitWhole() throws InterruptedException {
        long until = System.nanoTime() + TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS);
        while (!cluster.nodes().stream().allMatch(arena::serves) || !Operator.isWhole(arena.any(random))) {
            if (System.nanoTime() > until) {
                throw new IllegalStateException("not all nodes are up to date after " + TIMEOUT_SECONDS + " s");
            }
            arena.rest();
        }
    }

    /** Retries a command that is rejected while the cluster recovers, as an operator would. */
    private void insist(String... words) throws InterruptedException {
        long until = System.nanoTime() + TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS);
        List<String> lines = new ArrayList<>();
        while (true) {
            Operator.Result result = Operator.cluster(arena.any(random), words);
            String line = String.join(" ", words) + ": " + result.line();
            if (!lines.contains(line)) {
                lines.add(line);
                stage.did(line);
            }
            if (result.done()) {
                return;
            }
            if (System.nanoTime() > until) {
                throw new IllegalStateException(line);
            }
            TimeUnit.SECONDS.sleep(1);
        }
    }
}
