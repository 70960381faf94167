package dev.balsa.chaos.simulation.cluster;

import dev.balsa.chaos.simulation.runtime.SimulatedProcess;
import dev.balsa.chaos.simulation.trial.Progress;
import dev.balsa.proto.resp.RespReply;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/** Clients that check each reply at once, and therefore keep no history. Each has one {@link Session} at a time. */
abstract class Sessions implements Load {
    private static final int BACKOFF_MILLIS = 50;

    final Cluster cluster;
    final Random random;

    private final Plan plan;
    private final Pace pace;
    private final List<Thread> threads = new ArrayList<>();
    private final List<Session> open = new ArrayList<>();
    private long successes;
    private boolean stopped;

    Sessions(Plan plan, Cluster cluster) {
        this.plan = plan;
        this.pace = new Pace(plan.pauseMicros(), cluster);
        this.cluster = cluster;
        this.random = new Random(plan.seed());
    }

    /** Connects, and runs operations while {@link #proceed} allows it. The method is called again after a failure. */
    abstract void converse(String client) throws IOException, InterruptedException;

    /** Counts an operation, pauses, and returns whether another one follows. */
    final boolean proceed() throws InterruptedException {
        countSuccess();
        return pause();
    }

    /** Returns whether another operation follows. */
    final boolean pause() throws InterruptedException {
        pace.pause(random);
        return !stopped;
    }

    final void countSuccess() {
        successes++;
    }

    final <T> T any(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    /**
     * Chooses how often a value is large. A migration in tiny pieces would take minutes for one, and a
     * small node cannot move it to its disk tier.
     */
    final int largeOneIn(Integer... choices) {
        return cluster.scenario().tinyPieces() || cluster.scenario().hasSmallNodes()
                ? Integer.MAX_VALUE
                : any(List.of(choices));
    }

    /** Opens a session that the faults of clients can cut. */
    final Session connect(Server server, int port, String client) throws IOException {
        Session session = new Session(server, port, cluster.log(), client);
        open.add(session);
        return session;
    }

    /** Repeats a command of the setup until it succeeds. */
    final void insist(String goal, String... command) throws InterruptedException {
        Progress.await(goal, 30, () -> {
            try (Session session = new Session(any(cluster.nodes()), Server.PORT, cluster.log(), "first")) {
                return session.call(command) instanceof RespReply.Error(String line) ? line : "";
            } catch (IOException e) {
                return String.valueOf(e.getMessage());
            }
        });
    }

    @Override
    public void start() throws InterruptedException {
        for (int i = 1; i <= plan.clients(); i++) {
            String client = plan.name() + i;
            threads.add(SimulatedProcess.current().spawn(() -> {
                while (!stopped) {
                    try {
                        converse(client);
                    } catch (IOException e) {
                        cluster.log().trace(client + " has lost its connection: " + e.getMessage());
                    }
                    Thread.sleep(BACKOFF_MILLIS);
                }
            }));
        }
    }

    @Override
    public final void cut(boolean withinCommand) {
        open.forEach(Session::close);
        open.clear();
    }

    @Override
    public void stop() throws InterruptedException {
        stopped = true;
        for (Thread thread : threads) {
            thread.join();
        }
        cut(false);
    }

    @Override
    public final long successes() {
        return successes;
    }
}
