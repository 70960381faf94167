package dev.balsa.chaos.replica;

import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.slot.SlotRange;
import dev.balsa.proto.slot.Slots;
import dev.balsa.raft.memory.InMemoryRaft;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ExecutorService;

/**
 * Three replicas with skewed clocks, subject to crashes, restarts, elections, isolation, message loss and reordering.
 * The replicas run production code (state machine, batches, ReadIndex rounds, log time); the log is
 * {@link InMemoryRaft}. Owned by one thread.
 */
final class SimulatedGroup implements AutoCloseable {
    private static final int REPLICAS = 3;
    private static final long WALL_MILLIS = 1_700_000_000_000L;

    private final ClusterMap.Group row;
    private final Random random;
    private final ExecutorService background;
    private final InMemoryRaft raft;
    private final List<SimulatedReplica> replicas = new ArrayList<>();
    private final boolean[] connected = new boolean[REPLICAS];
    private final long[] skew = new long[REPLICAS];
    private long nowMillis;

    /** Creates a group that starts with all slots. */
    SimulatedGroup(Random random, Path directory, ExecutorService background, int delayMillis) {
        this(new ClusterMap.Group(0, List.of(new SlotRange(0, Slots.COUNT - 1)), List.of()), random, directory,
                background, delayMillis);
    }

    /** @param delayMillis the maximum delay of a message */
    SimulatedGroup(ClusterMap.Group row, Random random, Path directory, ExecutorService background, int delayMillis) {
        this.row = row;
        this.random = random;
        this.background = background;
        for (int i = 0; i < REPLICAS; i++) {
            skew[i] = random.nextLong(2_000) - 1_000;
            replicas.add(replica(i));
            connected[i] = true;
        }
        this.raft = new InMemoryRaft(random.nextLong(), directory, REPLICAS, i -> replicas.get(i).machine())
                .delay(delayMillis)
                .loss(random.nextInt(4) * 0.08);
        for (int i = 0; i < REPLICAS; i++) {
            replicas.get(i).open(raft.replica(i));
        }
        raft.elect(random.nextInt(REPLICAS));
    }

    private SimulatedReplica replica(int number) {
        return new SimulatedReplica(row, () -> WALL_MILLIS + skew[number] + nowMillis, () -> nowMillis * 1_000_000,
                random.nextLong(), background);
    }

    long nowMillis() {
        return nowMillis;
    }

    /** Returns the current replicas. A crashed replica is replaced on restart. */
    List<SimulatedReplica> replicas() {
        return replicas;
    }

    void millisecond() {
        nowMillis++;
        raft.run(1);
        for (SimulatedReplica replica : replicas) {
            if (replica.isUp()) {
                replica.millisecond();
            }
        }
    }

    /** Injects or heals a random fault. */
    void disturb() {
        int victim = random.nextInt(REPLICAS);
        switch (random.nextInt(6)) {
            case 0 -> {
                if (replicas.get(victim).isUp()) {
                    replicas.get(victim).crash();
                    raft.crash(victim);
                }
            }
            case 1 -> restart(victim);
            case 2 -> {
                connected[victim] = false;
                raft.isolate(victim);
            }
            case 3 -> {
                connected[victim] = true;
                raft.heal(victim);
            }
            default -> elect(victim);
        }
    }

    private void restart(int number) {
        if (!replicas.get(number).isUp()) {
            replicas.get(number).close();
            SimulatedReplica fresh = replica(number);
            replicas.set(number, fresh);
            fresh.open(raft.replica(number));
            raft.restart(number, fresh.machine());
        }
    }

    private void elect(int number) {
        int reachable = 0;
        for (int i = 0; i < REPLICAS; i++) {
            reachable += replicas.get(i).isUp() && connected[i] ? 1 : 0;
        }
        if (replicas.get(number).isUp() && connected[number] && reachable * 2 > REPLICAS) {
            raft.elect(number);
        }
    }

    /** Heals all faults and elects a leader in a new term. */
    void heal() {
        for (int i = 0; i < REPLICAS; i++) {
            connected[i] = true;
            raft.heal(i);
            restart(i);
        }
        elect(random.nextInt(REPLICAS));
    }

    @Override
    public void close() {
        replicas.forEach(SimulatedReplica::close);
    }
}
