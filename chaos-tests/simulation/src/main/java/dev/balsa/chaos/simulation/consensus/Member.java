package dev.balsa.chaos.simulation.consensus;

import dev.balsa.chaos.simulation.disk.Disk;
import dev.balsa.chaos.simulation.runtime.Machine;
import dev.balsa.chaos.simulation.runtime.SimulatedProcess;
import dev.balsa.chaos.simulation.trial.Host;
import dev.balsa.chaos.simulation.watch.RaftWatch;
import dev.balsa.chaos.simulation.watch.Violation;
import dev.balsa.raft.Leadership;
import dev.balsa.raft.RaftFailure;
import dev.balsa.raft.RaftGroup;
import dev.balsa.raft.RaftStartException;
import dev.balsa.raft.jraft.ForcedMembership;
import dev.balsa.raft.jraft.JRaftHost;
import dev.balsa.raft.jraft.rpc.RpcConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** A process with one Raft host, a replica of each group, and a thread for each replica that plays its clients. */
final class Member extends Host {
    private static final int PORT = 16_379;
    private static final int RECONCILE_MILLIS = 200;
    private static final int OVERTAKEN_MAX = 40;

    private final ConsensusTrial trial;
    private final Path directory;
    private final Random random;
    private List<String> initialPeers;
    private List<Open> replicas = List.of();
    private boolean forces;
    private @Nullable Path corrupt;

    record Open(RaftGroup group, Ledger ledger, List<Barrier> barriers) {}

    /** A read barrier that waits, and the number of later ones that have completed. */
    record Barrier(Leadership leadership, AtomicInteger overtaken) {}

    Member(Machine machine, Disk disk, List<String> initialPeers, ConsensusTrial trial) {
        super("member" + machine.number(), machine);
        this.directory = disk.root();
        this.initialPeers = initialPeers;
        this.trial = trial;
        this.random = new Random(machine.scheduler().random().nextLong());
    }

    static String address(Machine machine) {
        return machine.host() + ":" + PORT;
    }

    String address() {
        return address(machine());
    }

    Path directory(String group) {
        return directory.resolve(group);
    }

    /** From its next start on, the member asks these peers to add it, and never bootstraps. */
    void joins(List<String> peers) {
        initialPeers = peers.stream().filter(peer -> !peer.equals(address())).toList();
    }

    /** At its next start, the member becomes the only voter of every group. */
    void forces() {
        forces = true;
    }

    /** Returns the replicas of the running process, in the order of their groups. */
    List<Open> replicas() {
        return process() == null ? List.of() : replicas;
    }

    /** @param file a file whose damage must keep the member from starting; null for none */
    void mustRefuse(@Nullable Path file) {
        corrupt = file;
    }

    /** Runs an action on each replica, in the member's process. */
    void onReplicas(Consumer<Open> action) {
        List<Open> open = replicas();
        signal(process -> process.spawn(() -> open.forEach(action)));
    }

    @Override
    protected boolean serve() throws InterruptedException {
        replicas = List.of();
        SimulatedProcess.current().onDeath(() -> replicas = List.of());
        CompletableFuture<Throwable> failure = new CompletableFuture<>();
        Consumer<Throwable> fail = cause -> {
            if (!trial.hasFaultyDisk()) {
                machine().scheduler().fail(new AssertionError("a replica of " + this + " has failed", cause));
            }
            failure.complete(cause);
        };
        try {
            run(fail, failure::isDone);
        } catch (RaftStartException | IOException refusal) {
            fail.accept(refusal);
        }
        return true;
    }

    private void run(Consumer<Throwable> fail, BooleanSupplier hasFailed) throws IOException, InterruptedException {
        for (String group : forces ? trial.groups() : List.<String>of()) {
            ForcedMembership.request(directory.resolve(group));
        }
        forces = false;
        JRaftHost opened =
                new JRaftHost(new JRaftHost.Listen(machine().host(), PORT), RpcConfig.defaults(trial.clusterName()));
        opened.shareLog(directory);
        List<Open> started = new ArrayList<>();
        for (String group : trial.groups()) {
            Ledger ledger = trial.newLedger(group, random, fail);
            started.add(new Open(
                    opened.start(trial.config(group, directory, address(), initialPeers), ledger),
                    ledger,
                    new ArrayList<>()));
        }
        Runtime.getRuntime().addShutdownHook(new Thread(opened::close));
        if (corrupt != null) {
            Violation.report(this + " starts although its file " + corrupt.getFileName() + " is corrupt");
        }
        replicas = started;
        for (Open replica : started) {
            Thread _ = SimulatedProcess.current().spawn(() -> use(replica));
        }
        while (!hasFailed.getAsBoolean()) {
            opened.leasePolicy(trial.leasePolicy());
            started.forEach(replica -> reconcile(replica.group));
            Thread.sleep(RECONCILE_MILLIS);
        }
    }

    /** Does what the controllers of a node do: the leader changes the members, and leaves last. */
    private void reconcile(RaftGroup group) {
        List<String> desired = trial.desiredMembers();
        group.setDesiredMembers(desired.stream().collect(Collectors.toMap(peer -> peer, peer -> peer)));
        if (!group.leadership().isLeader() || group.hasDesiredMembers()) {
            return;
        }
        try {
            trial.proposals()
                    .expectAnswer(
                            Proposals.MEMBERSHIP_CHANGE,
                            desired.contains(address()) || !group.peers().containsAll(desired)
                                    ? group.changeMembers()
                                    : group.transferLeadership(desired.get(random.nextInt(desired.size()))));
        } catch (IllegalStateException _) {
            // The remaining members would have no quorum yet.
        }
    }

    private void use(Open open) throws InterruptedException {
        RaftGroup group = open.group;
        while (trial.hasClients()) {
            TimeUnit.MICROSECONDS.sleep(random.nextInt(2 * trial.pauseMicros()));
            Leadership leadership = group.leadership();
            if (leadership.isLeader() || random.nextInt(20) == 0) {
                for (int i = random.nextInt(3); i > 0; i--) {
                    trial.proposals().propose(group, random);
                }
            }
            if (random.nextInt(4) == 0) {
                // Only entries of several groups at once go through the journal.
                replicas.stream()
                        .filter(replica -> replica.group.leadership().isLeader())
                        .forEach(replica -> trial.proposals().propose(replica.group, random));
            }
            if (random.nextInt(leadership.isLeader() ? 1 : 3) == 0) {
                read(open, leadership);
            }
            if (random.nextInt(trial.snapshotOdds()) == 0) {
                trial.proposals().expectAnswer("a snapshot", group.snapshot());
            }
        }
    }

    /** The {@link RaftWatch} checks the witness, and the lease or the barrier. */
    private void read(Open replica, Leadership leadership) {
        RaftGroup group = replica.group;
        long _ = group.localReads().followedTerm();
        if (group.localReads().leaseTerm(leadership.isLeader()) != 0) {
            trial.countRead();
            return;
        }
        Barrier barrier = new Barrier(leadership, new AtomicInteger());
        List<Barrier> waiting = replica.barriers;
        waiting.add(barrier);
        group.readIndex(new RaftGroup.ReadDone() {
            @Override
            public void ready(long index) {
                trial.countRead();
                for (Barrier earlier : waiting.subList(0, waiting.indexOf(barrier))) {
                    if (leadership.isLeader() && earlier.leadership.equals(leadership)) {
                        earlier.overtaken.incrementAndGet();
                    }
                }
                waiting.remove(barrier);
            }

            @Override
            public void failed(RaftFailure failure) {
                // A round that waits for a silent member fails earlier, when its connection is closed.
                if (failure instanceof RaftFailure.Busy(String reason)
                        && reason.startsWith(RaftFailure.Busy.READ_TIMEOUT)
                        && barrier.overtaken.get() > OVERTAKEN_MAX) {
                    Violation.report(address() + " has forgotten a read barrier: " + failure);
                }
                waiting.remove(barrier);
            }
        });
    }
}
