package dev.balsa.chaos.simulation.cluster;

import dev.balsa.chaos.client.Client;
import dev.balsa.chaos.simulation.runtime.Machine;
import dev.balsa.chaos.simulation.runtime.SimulatedProcess;
import dev.balsa.proto.slot.Slots;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Random;

/** What can happen to a cluster: failures, and the commands of an operator. */
@SuppressWarnings("ImmutableEnumChecker") // The actions have no state.
enum Fault {
    KILL(t -> t.stop(List.of(t.victim()), server -> server.signal(SimulatedProcess::kill))),
    POWER_OFF(t -> t.stop(List.of(t.victim()), server -> server.machine().powerOff())),
    POWER_OFF_ALL(t -> t.stop(t.announced(t.cluster.nodes()), server -> server.machine().powerOff())),
    TERMINATE(Fault::terminate),
    PAUSE(Fault::pause),
    ISOLATE(t -> partition(t, (victim, from, to) -> from.equals(victim) || to.equals(victim))),
    DEAFEN(t -> partition(t, (victim, _, to) -> to.equals(victim))),
    MUTE(t -> partition(t, (victim, from, _) -> from.equals(victim))),
    CUT_LINKS(Fault::cutLinks),
    LOSS(t -> {
        t.cluster.network().loss(t.announced(t.any(List.of(0.02, 0.1, 0.3))));
        t.until(() -> t.cluster.network().loss(0));
    }),
    RESET_CONNECTIONS(t -> t.cluster.network().reset(t.victim().machine(), t.random.nextDouble())),
    CUT_CLIENTS(t -> t.clients.stream().flatMap(clients -> clients.connections().stream())
            .forEach(t.announced(t.random.nextBoolean()) ? Client::cut : Client::cutWithinCommand)),
    SLOW_DISK(t -> t.until(t.cluster.raft().slowDownDisk(t.victim().machine()))),
    OVERLOAD(t -> t.until(t.cluster.raft().overload(t.victim().machine()))),
    CLOCK_JUMP(t -> {
        Machine machine = t.victim().machine();
        machine.setWallClock(t.random.nextLong(-1_000, 1_000) * t.any(List.of(1, 10, 1_000)));
        t.until(() -> machine.setWallClock(0));
    }),
    SNAPSHOT(t -> t.announced(t.cluster.nodes()).forEach(node -> t.send(node, "BGREWRITEAOF"))),
    TRANSFER(t -> t.send(t.victim(), "FAILOVER")),
    MOVE_SLOTS(t -> {
        int first = t.random.nextInt(Slots.COUNT / 2);
        t.operate("move", first + "-" + t.random.nextInt(first, Slots.COUNT), "--to", t.random.nextInt(3));
    }),
    RESHARD(t -> t.operate("groups", t.random.nextInt(1, 5), "--force")),
    JOIN(t -> t.announced(t.cluster.join())),
    REMOVE(t -> t.operate("remove", t.any(t.cluster.nodes()).machine().host(), "--wait", 0)),
    REPLICAS(t -> t.operate("replicas", t.any(List.of("1", "3", "3", "all"))));

    private final Action action;

    @FunctionalInterface
    private interface Action {
        void run(Target target) throws IOException, InterruptedException;
    }

    private interface Cut {
        boolean drops(Machine victim, Machine from, Machine to);
    }

    Fault(Action action) {
        this.action = action;
    }

    /** Chooses the kinds of faults of a scenario. */
    static List<Fault> some(Random random) {
        return random.ints(random.nextInt(1, 6), 0, values().length).mapToObj(i -> values()[i]).toList();
    }

    /** Returns when the fault has healed. */
    void inject(Target target) throws IOException, InterruptedException {
        action.run(target);
    }

    private static void terminate(Target target) throws InterruptedException {
        Server victim = target.victim();
        SimulatedProcess process = victim.process();
        if (process != null) {
            process.terminate();
            Convergence.await("a process must obey SIGTERM", 60, () -> process.isAlive() ? victim + " runs" : "");
            target.stop(List.of(victim), _ -> {});
        }
    }

    private static void pause(Target target) throws InterruptedException {
        Server victim = target.victim();
        victim.signal(SimulatedProcess::pause);
        target.until(() -> victim.signal(SimulatedProcess::resume));
    }

    /** The clients reach every server, also one that is cut off. */
    private static void partition(Target target, Cut cut) throws InterruptedException {
        Machine victim = target.victim().machine();
        Machine clients = target.cluster.clientMachine();
        target.until(target.cluster.network()
                .partition((from, to) -> !from.equals(clients) && !to.equals(clients) && cut.drops(victim, from, to)));
    }

    /** Cuts a random set of links, which yields halves, bridges and rings. */
    private static void cutLinks(Target target) throws InterruptedException {
        long links = target.random.nextLong();
        partition(target, (_, from, to) -> (links >> (from.number() * to.number()) & 1) == 1);
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
