package dev.balsa.chaos.simulation.cluster;

import dev.balsa.chaos.simulation.runtime.Machine;
import dev.balsa.chaos.simulation.runtime.SimulatedProcess;
import dev.balsa.node.change.Change;
import dev.balsa.node.state.metadata.PlacementPolicy.Balance;
import dev.balsa.proto.log.ClusterVersion;
import dev.balsa.proto.slot.Slots;
import java.io.IOException;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Predicate;

/** What can happen to a cluster: failures, and the commands of an operator. */
@SuppressWarnings("ImmutableEnumChecker") // The actions have no state.
enum Fault {
    KILL(t -> t.stop(List.of(t.victim()), server -> server.signal(SimulatedProcess::kill))),
    POWER_OFF(t -> t.stop(List.of(t.victim()), t.cluster::powerOff)),
    POWER_OFF_ALL(t -> t.stop(t.announced(t.cluster.nodes()), t.cluster::powerOff)),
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
    CUT_CLIENTS(t -> t.loads.forEach(load -> load.cut(t.announced(t.random.nextBoolean())))),
    SLOW_DISK(t -> t.until(t.cluster.raft().slowDownDisk(t.victim().machine()))),
    OVERLOAD(t -> t.until(t.cluster.raft().overload(t.victim().machine()))),
    CLOCK_JUMP(t -> {
        Machine machine = t.victim().machine();
        machine.setWallClock(t.random.nextLong(-1_000, 1_000) * t.any(List.of(1, 10, 1_000)));
        t.until(() -> machine.setWallClock(0));
    }),
    TRANSFER(t -> t.send(t.victim(), "FAILOVER")),
    WIPE(Fault::wipe),
    SNAPSHOT(t -> t.announced(t.cluster.nodes()).forEach(node -> t.send(node, "BGREWRITEAOF"))),
    SET_READ_CONSISTENCY(t -> t.send(
            t.victim(),
            "CONFIG",
            "SET",
            "read-consistency",
            t.any(List.of("quorum", "leader-lease", "replica-lease")))),
    MOVE_SLOTS(t -> {
        int first = t.random.nextInt(Slots.COUNT / 2);
        t.operate(new Change.MoveSlots(
                Slots.parse(first + "-" + t.random.nextInt(first + Slots.COUNT / 4, Slots.COUNT)),
                t.random.nextInt(2)));
    }),
    RESHARD(t -> t.operate(new Change.SetGroups(t.random.nextInt(1, 5), true))),
    CANCEL(t -> t.operate(new Change.Cancel())),
    JOIN(t -> {
        Server _ = t.announced(t.cluster.join());
        t.awaitControllers();
    }),
    REMOVE(t -> t.operate(new Change.RemoveNode(t.anyHost(), false))),
    REPLACE(t -> {
        String old = t.anyHost();
        Server successor = t.announced(t.cluster.join());
        t.awaitControllers();
        t.operate(new Change.ReplaceNode(old, successor.machine().host()));
    }),
    REPLICAS(t -> t.operate(
            t.random.nextInt(4) > 0
                    ? new Change.SetReplicas(t.any(List.of(1, 1, 3, 0)), Optional.empty())
                    : new Change.SetReplicas(t.any(List.of(1, 3)), Optional.of(t.anyHost())))),
    DRAIN(t -> t.operate(new Change.Drain(t.anyHost(), t.random.nextInt(3) != 0))),
    LEAD(t -> t.operate(new Change.PreferLeader(List.of(t.random.nextInt(2)), t.anyHost()))),
    BALANCE(t -> t.operate(new Change.SetBalance(t.any(List.of(Balance.NOW, Balance.NOW, Balance.ON, Balance.OFF))))),
    FINALIZE_UPGRADE(t -> t.operate(new Change.FinalizeUpgrade(ClusterVersion.NEWEST.number()))),
    LOSE_REPLIES(Fault::loseReplies);

    /** The faults that a process or the network can have. */
    static final List<Fault> FAILURES = List.copyOf(EnumSet.range(KILL, WIPE));
    /** The faults after which a leader can miss that it was replaced. */
    static final List<Fault> DEPOSING = List.of(ISOLATE, ISOLATE, DEAFEN, MUTE, PAUSE, CUT_LINKS);
    /** The faults that start a slot migration. */
    static final List<Fault> MIGRATIONS = List.of(MOVE_SLOTS, RESHARD);
    /** The faults that reduce the number of copies. With {@link #WIPE}, they could destroy the last one. */
    static final List<Fault> SHRINKING = List.of(REMOVE, REPLACE, REPLICAS);
    /** What an operator does. */
    static final List<Fault> COMMANDS = List.copyOf(EnumSet.range(SNAPSHOT, FINALIZE_UPGRADE));
    /** The time in which a node starts, although its requests to the other members time out. */
    private static final int START_MILLIS = 6_000;
    /** The time in which a node without a leader probes the other members. */
    private static final int PROBE_MILLIS = 4_000;
    /** An estimate of the time in which a write is committed on a slow network and disk. */
    private static final int COMMIT_MILLIS = 60;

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

    /** The guarantees hold only while a majority keeps its data, so the other replicas must be complete. */
    private static void wipe(Target target) throws IOException, InterruptedException {
        Server victim = target.victim();
        // The victim's configuration does not name this leader.
        Server joined = target.random.nextInt(4) == 0 ? target.announced(target.cluster.join()) : null;
        if (joined != null) {
            target.awaitControllers();
            target.operate(new Change.PreferLeader(List.of(0), joined.machine().host()));
        }
        // A node whose configuration lists only itself would bootstrap a new cluster.
        if (victim.isNode()
                && target.cluster.configuredNodes() > 1
                && Convergence.unfinishedWork(target.cluster).isEmpty()
                && Convergence.groups(target.cluster).stream()
                        .allMatch(group -> group.members().size() >= 3)) {
            victim.wipe();
            target.stop(List.of(victim), _ -> {});
            if (joined != null) {
                // The victim misses its cluster at the start, and later has to find it without the leader's help.
                deafenFor(target, victim, START_MILLIS, Cluster::isServer);
                deafenFor(target, victim, PROBE_MILLIS, joined.machine()::equals);
            }
        }
    }

    /** The requests that the victim has just sent take effect, but their replies never arrive. */
    private static void loseReplies(Target target) throws InterruptedException {
        Server victim = target.victim();
        deafenFor(target, victim, COMMIT_MILLIS, Cluster::isServer);
        target.cluster.network().reset(victim.machine(), 1);
    }

    private static void deafenFor(Target target, Server victim, int millis, Predicate<Machine> senders)
            throws InterruptedException {
        Runnable heal =
                target.cluster.network().partition((from, to) -> to.equals(victim.machine()) && senders.test(from));
        Thread.sleep(millis);
        heal.run();
    }

    private static void pause(Target target) throws InterruptedException {
        Server victim = target.victim();
        victim.signal(SimulatedProcess::pause);
        target.until(() -> victim.signal(SimulatedProcess::resume));
    }

    /** The clients reach every server, also one that is cut off. */
    private static void partition(Target target, Cut cut) throws InterruptedException {
        Machine victim = target.victim().machine();
        target.until(target.cluster
                .network()
                .partition(
                        (from, to) -> Cluster.isServer(from) && Cluster.isServer(to) && cut.drops(victim, from, to)));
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
