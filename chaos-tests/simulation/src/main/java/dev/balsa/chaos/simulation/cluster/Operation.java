package dev.balsa.chaos.simulation.cluster;

import dev.balsa.chaos.simulation.RareState;
import dev.balsa.chaos.simulation.runtime.Machine;
import dev.balsa.chaos.simulation.runtime.SimulatedProcess;
import dev.balsa.chaos.simulation.trial.Fault;
import dev.balsa.chaos.simulation.trial.Progress;
import dev.balsa.chaos.simulation.trial.Target;
import dev.balsa.chaos.simulation.trial.Testbed;
import dev.balsa.node.change.Change;
import dev.balsa.node.state.metadata.PlacementPolicy.Balance;
import dev.balsa.proto.log.ClusterVersion;
import dev.balsa.proto.slot.Slots;
import java.io.IOException;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/** The faults of the cluster tier: failures that need a cluster, and the commands of an operator. */
@SuppressWarnings("ImmutableEnumChecker") // The actions have no state.
enum Operation implements Fault<Cluster> {
    CUT_CLIENTS((o, t) -> o.cluster().loads().forEach(load -> load.cut(t.announced(t.random.nextBoolean())))),
    STALL_APPLY((o, t) -> {
        SimulatedProcess process = o.victim().process();
        if (process != null) {
            t.until(process.stallTasksOf(Operation.APPLY_QUEUE));
        }
    }),
    TRANSFER((o, _) -> o.send(o.victim(), "FAILOVER")),
    READ_SLOWLY((o, t) -> new ForwardingFaults(o, t).readSlowly()),
    LATE_REQUESTS((o, t) -> new ForwardingFaults(o, t).lateRequests()),
    LOSE_REPLIES((o, t) -> new ForwardingFaults(o, t).loseReplies()),
    WIPE(Operation::wipe),
    SNAPSHOT((o, t) -> t.announced(o.cluster().nodes()).forEach(node -> o.send(node, "BGREWRITEAOF"))),
    SET_READ_CONSISTENCY((o, t) -> o.send(
            o.victim(),
            "CONFIG",
            "SET",
            "read-consistency",
            t.any(List.of("quorum", "leader-lease", "replica-lease")))),
    MOVE_SLOTS((o, t) -> {
        int first = t.random.nextInt(Slots.COUNT / 2);
        o.submit(new Change.MoveSlots(
                Slots.parse(first + "-" + t.random.nextInt(first + Slots.COUNT / 4, Slots.COUNT)),
                o.groupWithout(first + Slots.COUNT / 8)));
    }),
    RESHARD((o, t) -> o.submit(new Change.SetGroups(t.random.nextInt(1, 5), true))),
    CANCEL((o, _) -> o.submit(new Change.Cancel())),
    JOIN((o, _) -> o.join()),
    REMOVE((o, _) -> o.submit(new Change.RemoveNode(o.anyHost(), false))),
    REMOVE_WHILE_DOWN((o, t) -> {
        Server node = t.announced(t.any(o.cluster().nodes()));
        node.signal(SimulatedProcess::kill);
        o.submit(new Change.RemoveNode(node.machine().host(), false));
        node.start(0);
    }),
    REPLACE((o, _) -> {
        String old = o.anyHost();
        Machine successor = o.join().orElse(null);
        if (successor != null) {
            o.submit(new Change.ReplaceNode(old, successor.host()));
        }
    }),
    REPLICAS((o, t) -> o.submit(
            t.random.nextInt(4) > 0
                    ? new Change.SetReplicas(t.any(List.of(1, 1, 3, 0)), Optional.empty())
                    : new Change.SetReplicas(t.any(List.of(1, 3)), Optional.of(o.anyHost())))),
    DRAIN((o, t) -> o.submit(new Change.Drain(o.anyHost(), t.random.nextInt(3) != 0))),
    LEAD((o, _) -> o.submit(new Change.PreferLeader(List.of(o.anyGroup()), o.anyHost()))),
    BALANCE((o, t) ->
            o.submit(new Change.SetBalance(t.any(List.of(Balance.NOW, Balance.NOW, Balance.ON, Balance.OFF))))),
    FINALIZE_UPGRADE((o, _) -> o.submit(new Change.FinalizeUpgrade(ClusterVersion.NEWEST.number()))),

    RECOVER((o, t) -> new LostQuorum(o.cluster(), t).recover()),
    RECOVER_TOO_LATE((o, t) -> new LostQuorum(o.cluster(), t).confirmLate()),
    RACE_MIGRATION((o, t) -> new StalledMigration(o, t).race()),
    ABANDON_MIGRATION((o, t) -> new StalledMigration(o, t).abandon()),
    OVERTAKE_MIGRATION((o, t) -> new StalledMigration(o, t).overtake()),
    MIGRATE_SLOWLY((o, t) -> new SlowMigration(o, t).run()),
    OUTLAST_COMMIT((o, t) -> new ForwardingFaults(o, t).outlastCommit()),
    REFUSE_RECOVERY((o, t) -> new ForwardingFaults(o, t).refuseRecovery()),
    HIDE_COMMIT((o, t) -> new UndecidedWrite(o, t).run()),
    FLUSH((o, t) -> new VisibleFlush(o.cluster(), t).run()),
    STEP_CLOCKS((o, t) -> new ClockSteps(o.cluster(), t).run()),
    OUTRUN_FOLLOWER(Operation::outrunFollower),
    LOSE_MINORITY(Operation::loseMinority),
    DISTURB_INVISIBLY(Operation::disturbInvisibly);

    /** The failures that only a cluster can have. */
    static final List<Operation> FAILURES = List.copyOf(EnumSet.range(CUT_CLIENTS, WIPE));
    /** The faults after which a frontend must recover its sessions. */
    static final List<Fault<? super Cluster>> BROKEN_LINKS =
            List.of(LOSE_REPLIES, LOSE_REPLIES, LATE_REQUESTS, LATE_REQUESTS, REFUSE_RECOVERY);
    /** The faults that start a slot migration. */
    static final List<Operation> MIGRATIONS = List.of(MOVE_SLOTS, RESHARD);
    /** The faults that reduce the number of copies. With {@link #WIPE}, they could destroy the last one. */
    static final List<Operation> SHRINKING = List.of(REMOVE, REMOVE_WHILE_DOWN, REPLACE, REPLICAS);
    /** What an operator does. */
    static final List<Operation> COMMANDS = List.copyOf(EnumSet.range(SNAPSHOT, FINALIZE_UPGRADE));
    /** The time in which a node starts, although its requests to the other members time out. */
    private static final int START_MILLIS = 6_000;
    /** The time in which a node without a leader probes the other members. */
    private static final int PROBE_MILLIS = 4_000;
    /** The time after which a replica that applies nothing declines the leadership. */
    private static final int BEHIND_MILLIS = 500;

    private static final int SESSION_SECONDS = 30;
    private static final int INVISIBLE_MILLIS = 1_500;
    private static final int DISTURBANCES = 3;

    private static final String APPLY_QUEUE = "dev.balsa.node.replica.ApplyQueue";

    private final Fault<Operator> action;

    Operation(Fault<Operator> action) {
        this.action = action;
    }

    @Override
    public void inject(Cluster cluster, Target target) throws IOException, InterruptedException {
        action.inject(new Operator(cluster, target), target);
    }

    /** The guarantees hold only while a majority keeps its data, so the other replicas must be complete. */
    private static void wipe(Operator operator, Target target) throws IOException, InterruptedException {
        Cluster cluster = operator.cluster();
        Server victim = operator.victim();
        // The victim's configuration does not name this leader.
        Machine joined = target.random.nextInt(4) == 0 ? operator.join().orElse(null) : null;
        if (joined != null) {
            operator.submit(new Change.PreferLeader(List.of(0), joined.host()));
        }
        // A node whose configuration lists only itself would bootstrap a new cluster.
        if (victim.isNode() && cluster.configuredNodes() > 1 && Convergence.survivesOneFailure(cluster)) {
            victim.wipe();
            target.stop(List.of(victim), _ -> {});
            if (joined != null) {
                // The victim misses its cluster at the start, and later has to find it without the leader's help.
                target.deafenFor(victim, START_MILLIS, Testbed::isFallible);
                target.deafenFor(victim, PROBE_MILLIS, joined::equals);
            }
        }
    }

    /** A node that applies nothing must still find the next leader. No other fault may be active. */
    private static void outrunFollower(Operator operator, Target target) throws InterruptedException {
        Cluster cluster = operator.cluster();
        List<Server> followers = cluster.nodes().stream()
                .filter(node -> !cluster.raft().leaders().contains(node.machine()))
                .toList();
        Server follower = target.announced(target.any(followers.isEmpty() ? cluster.nodes() : followers));
        SimulatedProcess process = follower.process();
        BooleanSupplier leads = () -> cluster.raft().leaders().contains(follower.machine());
        if (process != null
                && !leads.getAsBoolean()
                && Convergence.unfinishedWork(cluster).isEmpty()) {
            Runnable heal = process.stallTasksOf(APPLY_QUEUE);
            Thread.sleep(BEHIND_MILLIS);
            List<Machine> leaders = cluster.raft().leaders();
            cluster.nodes().stream()
                    .filter(node -> leaders.contains(node.machine()))
                    .forEach(node -> operator.send(node, "FAILOVER"));
            Progress.await(
                    "a node that is behind must reach the leaders",
                    10,
                    () -> leads.getAsBoolean() ? "" : Convergence.refusal(cluster, follower, Convergence.WRITES));
            heal.run();
        }
    }

    /** The other servers must serve while one node is cut off. No other fault may be active. */
    private static void loseMinority(Operator operator, Target target) throws InterruptedException {
        Cluster cluster = operator.cluster();
        Server victim = operator.victim();
        if (Convergence.survivesOneFailure(cluster)) {
            Runnable heal = target.isolate(victim);
            Thread.sleep(BEHIND_MILLIS);
            for (Server server : cluster.servers()) {
                if (!server.equals(victim)) {
                    operator.awaitFailover(server);
                }
            }
            heal.run();
        }
    }

    /** Clients see only a pause when a link between servers breaks, or a leader changes. No other fault may be active. */
    private static void disturbInvisibly(Operator operator, Target target) throws InterruptedException {
        Cluster cluster = operator.cluster();
        // A link that was refused a session, before a new group knew the versions of its members, asks again later.
        Progress.await("the links must get sessions", SESSION_SECONDS, cluster.sessions()::recentRefusal);
        cluster.stayCalmDuring(INVISIBLE_MILLIS, () -> {
            for (int i = 0; i < DISTURBANCES; i++) {
                target.await(target.any(RareState.BUSY_STEPS), INVISIBLE_MILLIS / DISTURBANCES / 2);
                Server victim = operator.victim();
                switch (target.random.nextInt(3)) {
                    case 0 -> operator.send(victim, "FAILOVER");
                    case 1 -> new ForwardingFaults(operator, target).lateRequests();
                    default -> operator.resetLinks(victim);
                }
                Thread.sleep(INVISIBLE_MILLIS / DISTURBANCES / 2);
            }
        });
    }

    @Override
    public String toString() {
        return Fault.nameOf(this);
    }
}
