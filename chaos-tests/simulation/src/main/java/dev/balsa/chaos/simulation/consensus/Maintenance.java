package dev.balsa.chaos.simulation.consensus;

import dev.balsa.chaos.simulation.RareState;
import dev.balsa.chaos.simulation.disk.Damage;
import dev.balsa.chaos.simulation.disk.Disk;
import dev.balsa.chaos.simulation.runtime.SimulatedProcess;
import dev.balsa.chaos.simulation.trial.Breakpoint;
import dev.balsa.chaos.simulation.trial.Failure;
import dev.balsa.chaos.simulation.trial.Fault;
import dev.balsa.chaos.simulation.trial.Host;
import dev.balsa.chaos.simulation.trial.Target;
import dev.balsa.raft.LeasePolicy;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** What an operator or a state machine does to the groups of the consensus tier. */
@SuppressWarnings("ImmutableEnumChecker") // The actions have no state.
enum Maintenance implements Fault<ConsensusTrial> {
    TRANSFER((trial, t) -> {
        String successor = t.any(trial.desiredMembers());
        ((Member) t.victim()).onReplicas(replica -> {
            var _ = replica.group().transferLeadership(successor);
        });
    }),
    SNAPSHOT((trial, t) -> t.announced(trial.members())
            .forEach(member -> member.onReplicas(replica -> {
                var _ = replica.group().snapshot();
            }))),
    STALL_APPLY((_, t) -> {
        int millis = t.random.nextInt(2_000);
        ((Member) t.victim()).onReplicas(replica -> replica.ledger().stall(millis));
        Thread.sleep(millis);
    }),
    CHANGE_LEASES((trial, t) -> trial.leasePolicy(t.announced(t.any(ConsensusTrial.LEASE_POLICIES)))),
    CHANGE_MEMBERS(Maintenance::changeMembers),
    SHRINK(Maintenance::shrink),
    WIPE(Maintenance::wipe),
    DAMAGE(Maintenance::damage),
    FAIL_SYNCS(Maintenance::failSyncs),
    RECOVER(Maintenance::recover),
    SHORTEN_LEASES(Maintenance::shortenLeases),
    RESTART_OTHERS(Maintenance::restartOthers),
    STALL_CHECKPOINT(Maintenance::stallCheckpoint),
    LOSE_MINORITY(Maintenance::loseMinority),
    OLD_COPY(OldCopy::inject);

    /** The faults that may overlap with others. */
    static final List<Maintenance> OVERLAPPING = List.copyOf(EnumSet.range(TRANSFER, RECOVER));

    private static final int FALL_BEHIND_MILLIS = 500;
    private static final int NOTICE_MILLIS = 1_000;
    private static final int FAILOVER_SECONDS = 15;
    private static final int IN_FIRST_RECORD = 4_096 + 16;
    private static final int PROPOSALS_OF_A_JOURNAL = 40;
    private static final int STALLS_OF_A_SHRINK = 100;
    private static final int STALL_MILLIS = 30;

    private final Fault<ConsensusTrial> action;

    Maintenance(Fault<ConsensusTrial> action) {
        this.action = action;
    }

    @Override
    public void inject(ConsensusTrial trial, Target target) throws IOException, InterruptedException {
        action.inject(trial, target);
    }

    private static void changeMembers(ConsensusTrial trial, Target target) {
        List<String> all = new ArrayList<>(trial.addresses());
        Collections.shuffle(all, target.random);
        trial.desire(target.announced(all.subList(0, Math.min(all.size(), target.any(List.of(1, 2, 3, 3, 3, 4, 5))))));
    }

    /** The guarantees hold only while a majority keeps its data. */
    private static void wipe(ConsensusTrial trial, Target target) throws IOException, InterruptedException {
        Member victim = (Member) target.victim();
        if (trial.desiredMembers().size() >= 3 && trial.tryLoseData()) {
            trial.wipe(victim);
            target.stop(List.of(victim), _ -> {});
        }
    }

    /** A member with damaged files must stop, or behave correctly. In the end, the operator empties its disk. */
    private static void damage(ConsensusTrial trial, Target target) throws IOException, InterruptedException {
        Member victim = (Member) target.victim();
        Disk disk = victim.disk();
        if (disk == null || trial.desiredMembers().size() < 3 || !trial.tryLoseData()) {
            return;
        }
        Runnable endErrors = target.testbed.log().expectErrors(victim.machine());
        // A leader reads its disk only for a follower that is behind.
        Member stopped = target.random.nextInt(3) == 0 ? target.any(trial.members()) : victim;
        boolean started = !victim.replicas().isEmpty();
        stopped.signal(SimulatedProcess::kill);

        if (stopped.equals(victim) && started) {
            switch (target.random.nextInt(trial.groups().size() == 1 ? 5 : 4)) {
                case 0 -> target.announced(Damage.delete(disk, _ -> true, target.random));
                case 1 -> target.announced(Damage.flipBits(disk, _ -> true, target.random));
                case 2 ->
                    target.announced(Damage.flipBits(disk, Maintenance::isReadWhole, target.random))
                            .ifPresent(victim::mustRefuse);
                case 3 -> target.announced(Damage.delete(disk, path -> path.endsWith("log"), target.random));
                default -> {
                    // Without the watermark, only the later records tell this from a torn write.
                    target.testbed.powerOff(victim);
                    long lastBatch = target.testbed
                            .raft()
                            .lastBatch(disk.root().resolve(trial.groups().getFirst()));
                    target.announced(Damage.flipAt(
                                    disk,
                                    file -> isLastSegment(file) && firstIndex(file) < lastBatch,
                                    IN_FIRST_RECORD,
                                    target.random))
                            .ifPresent(victim::mustRefuse);
                }
            }
        } else if (started) {
            Thread.sleep(FALL_BEHIND_MILLIS);
            if (!victim.replicas().isEmpty()) {
                target.announced(Damage.flipBits(disk, Maintenance::isLastSegment, target.random));
            }
        }
        stopped.start(0);
        Thread.sleep(NOTICE_MILLIS);
        trial.wipe(victim);
        victim.mustRefuse(null);
        endErrors.run();
        victim.start(0);
    }

    private static long firstIndex(Path segment) {
        return Long.parseLong(String.valueOf(segment.getFileName()).replace(".log", ""));
    }

    private static boolean isReadWhole(Path file) {
        return Stream.of("votes", "identity", "meta").anyMatch(file::endsWith);
    }

    private static boolean isLastSegment(Path file) {
        return file.toString().endsWith(".log")
                && !file.toString().contains("journal")
                && Stream.of(Objects.requireNonNull(
                                file.resolveSibling("").toFile().list()))
                        .noneMatch(name -> name.endsWith(".log")
                                && file.resolveSibling(name).compareTo(file) > 0);
    }

    /** A replica reopens its files after an I/O error, or its process exits. */
    private static void failSyncs(ConsensusTrial trial, Target target) throws IOException, InterruptedException {
        Host victim = target.victim();
        Disk disk = victim.disk();
        if (disk != null) {
            Runnable endErrors = target.testbed.log().expectErrors(victim.machine());
            Runnable heal = disk.failSyncs(target.any(List.of(0.05, 0.05, 0.3, 1.0)));
            SNAPSHOT.inject(trial, target);
            target.until(heal);
            Thread.sleep(NOTICE_MILLIS);
            // It may still give up, after its delay between two attempts.
            victim.signal(SimulatedProcess::kill);
            endErrors.run();
            victim.start(0);
        }
    }

    /** The others must continue while a minority is cut off. No other fault may be active. */
    private static void loseMinority(ConsensusTrial trial, Target target) throws InterruptedException {
        Host victim = target.victim();
        if (trial.desiredMembers().size() >= 3) {
            Runnable heal = target.isolate(victim);
            Thread.sleep(NOTICE_MILLIS);
            if (target.random.nextBoolean()) {
                // The removal must wait if the group would lose its quorum.
                List<String> fewer = new ArrayList<>(trial.desiredMembers());
                fewer.remove(target.any(fewer));
                trial.desire(target.announced(fewer));
                Thread.sleep(NOTICE_MILLIS);
            }
            trial.awaitNewEntries(FAILOVER_SECONDS, member -> !member.equals(victim));
            heal.run();
        }
    }

    /** The promises for a long lease must outlast those for the short leases that follow it. */
    private static void shortenLeases(ConsensusTrial trial, Target target) throws InterruptedException {
        trial.leasePolicy(new LeasePolicy(LeasePolicy.Mode.LEADER_LEASE, LeasePolicy.MILLIS_MAX));
        Thread.sleep(LeasePolicy.MILLIS_MAX / 2);
        trial.leasePolicy(target.announced(new LeasePolicy(LeasePolicy.Mode.LEADER_LEASE, 50)));
        Thread.sleep(target.random.nextInt(LeasePolicy.MILLIS_MAX / 2));
        Failure.PAUSE.inject(trial, target);
    }

    /** The members that restart must keep the promises of their former processes to a member that is paused. */
    private static void restartOthers(ConsensusTrial trial, Target target) throws InterruptedException {
        Host holder = target.victim();
        Runnable resume = target.pause(holder);
        for (Member member : trial.members()) {
            if (!member.equals(holder) && member.process() != null) {
                member.signal(SimulatedProcess::kill);
                member.start(0);
            }
        }
        target.until(resume);
    }

    /** All members but one leave, and that one applies its entries later than they do. */
    private static void shrink(ConsensusTrial trial, Target target) throws InterruptedException {
        Member last = (Member) target.victim();
        List<String> before = trial.desiredMembers();
        trial.desire(List.of(last.address()));
        for (int i = 0; i < STALLS_OF_A_SHRINK; i++) {
            last.onReplicas(replica -> replica.ledger().stall(STALL_MILLIS));
            Thread.sleep(STALL_MILLIS / 2);
        }
        trial.desire(before);
    }

    /** A leader that is cut off fills its journal. The checkpoint is still syncing when its logs are truncated. */
    private static void stallCheckpoint(ConsensusTrial trial, Target target) throws InterruptedException {
        Member victim = (Member) target.victim();
        Runnable heal = target.isolate(victim);
        try (Breakpoint _ = target.breakAt(RareState.JOURNAL_SYNCING_A_LOG)) {
            for (int i = 0; i < PROPOSALS_OF_A_JOURNAL; i++) {
                victim.onReplicas(replica -> trial.proposals().propose(replica.group(), target.random));
                Thread.sleep(1);
            }
            target.until(heal);
            Thread.sleep(FALL_BEHIND_MILLIS);
        }
    }

    /** All members but one lose their disks. The survivor continues its log, and adds the others again. */
    private static void recover(ConsensusTrial trial, Target target) throws IOException, InterruptedException {
        Member survivor = (Member) target.victim();
        if (trial.desiredMembers().contains(survivor.address()) && trial.tryLoseData()) {
            trial.members().forEach(target.testbed::powerOff);
            trial.nextGeneration();
            for (Member member : trial.members()) {
                if (!member.equals(survivor)) {
                    trial.wipe(member);
                }
            }
            survivor.forces();
            target.stop(trial.members(), _ -> {});
        }
    }

    @Override
    public String toString() {
        return Fault.nameOf(this);
    }
}
