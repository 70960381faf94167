package dev.balsa.chaos.replica;

import dev.balsa.chaos.history.History;
import dev.balsa.chaos.history.Recorder;
import dev.balsa.chaos.history.Value;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ExecutorService;

/** Groups under fault injection and some clients, all determined by a seed. Owned by one thread. */
public final class Simulation {
    private static final int CLIENTS = 4;
    private static final int MILLIS = 1_500;
    private static final int CALM_MILLIS = 400;
    /** Allows for clients that keep retrying and for slot migrations. */
    private static final int CALM_MAX_MILLIS = 10_000;
    /** Time for followers to apply the last entry too. */
    private static final int FOLLOWER_MILLIS = 50;

    private final Random random;
    private final SimulatedClient.Unknown unknown;
    private final List<SimulatedGroup> groups;
    private final Doings more;
    private final Recorder recorder;
    private final List<SimulatedClient> clients = new ArrayList<>();

    /** Additional activity during a run. */
    interface Doings {
        /** @param busy false if no new work may start */
        default void millisecond(boolean busy) {}

        /** Returns whether started work is still in progress. */
        default boolean goOn() {
            return false;
        }
    }

    Simulation(Random random, List<SimulatedGroup> groups, Doings more, SimulatedClient.Unknown unknown) {
        this.random = random;
        this.groups = groups;
        this.more = more;
        this.unknown = unknown;
        this.recorder = new Recorder(() -> now() * 1_000_000);
    }

    /**
     * Performs a complete run with one group.
     *
     * @param unknown the handling of writes with an unknown outcome; some values are planted bugs
     */
    public static History run(long seed, Path directory, ExecutorService background,
            SimulatedClient.Unknown unknown) {
        Random random = new Random(seed);
        try (SimulatedGroup group = new SimulatedGroup(random, directory, background, random.nextInt(15))) {
            return new Simulation(random, List.of(group), new Doings() {}, unknown).run();
        }
    }

    private long now() {
        return groups.getFirst().nowMillis();
    }

    /** @return the clients' history: {@code add} and {@code read} operations on counters {@code [key n]} */
    History run() {
        for (int i = 0; i < CLIENTS; i++) {
            clients.add(new SimulatedClient(i, CLIENTS, recorder, random, unknown));
        }
        int next = 50 + random.nextInt(100);
        for (int millis = 0; millis < MILLIS; millis++) {
            if (millis == next) {
                groups.get(random.nextInt(groups.size())).disturb();
                next += 10 + random.nextInt(150);
            }
            millisecond(true);
        }
        calm();
        return recorder.history();
    }

    private void millisecond(boolean busy) {
        groups.forEach(SimulatedGroup::millisecond);
        more.millisecond(busy);
        List<SimulatedReplica> replicas = new ArrayList<>();
        groups.forEach(group -> replicas.addAll(group.replicas()));
        for (SimulatedClient client : clients) {
            client.step(now(), busy, replicas);
        }
    }

    /** Heals all faults, then reads each counter once more. */
    private void calm() {
        groups.forEach(SimulatedGroup::heal);
        for (int millis = 0; millis < CALM_MILLIS || millis < CALM_MAX_MILLIS
                && (more.goOn() || clients.stream().anyMatch(SimulatedClient::busy)); millis++) {
            millisecond(false);
        }
        clients.forEach(SimulatedClient::giveUp);
        for (long key = 0; key < SimulatedClient.KEYS; key++) {
            SimulatedClient last = new SimulatedClient(1_000 + (int) key, 0, recorder, random,
                    SimulatedClient.Unknown.STAYS);
            last.begin("read", Value.vector(Value.of(key), Value.nil()), now());
            clients.clear();
            clients.add(last);
            for (int millis = 0; millis < CALM_MILLIS && last.busy(); millis++) {
                millisecond(false);
            }
            last.giveUp();
        }
        for (int millis = 0; millis < FOLLOWER_MILLIS; millis++) {
            groups.forEach(SimulatedGroup::millisecond);
        }
    }
}
