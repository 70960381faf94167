package dev.balsa.chaos.simulation.consensus;

import dev.balsa.chaos.simulation.disk.Damage;
import dev.balsa.chaos.simulation.disk.Disk;
import dev.balsa.chaos.simulation.runtime.SimulatedProcess;
import dev.balsa.chaos.simulation.trial.Fault;
import dev.balsa.chaos.simulation.trial.Host;
import dev.balsa.chaos.simulation.trial.Target;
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
    WIPE(Maintenance::wipe),
    DAMAGE(Maintenance::damage),
    FAIL_SYNCS(Maintenance::failSyncs),
    RECOVER(Maintenance::recover),
    LOSE_MINORITY(Maintenance::loseMinority);

    /** The faults that may overlap with others. */
    static final List<Maintenance> OVERLAPPING = List.copyOf(EnumSet.range(TRANSFER, RECOVER));

    private static final int FALL_BEHIND_MILLIS = 500;
    private static final int NOTICE_MILLIS = 1_000;
    private static final int FAILOVER_SECONDS = 15;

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
        Runnable endErrors = target.testbed.log().expectErrors();
        // A leader reads its disk only for a follower that is behind.
        Member stopped = target.random.nextInt(3) == 0 ? target.any(trial.members()) : victim;
        boolean started = !victim.replicas().isEmpty();
        stopped.signal(SimulatedProcess::kill);
        // Damage in the last entries looks like a torn write if a power failure has also taken the watermark.
        if (stopped.equals(victim) && started) {
            target.announced(
                    target.random.nextInt(3) == 0
                            ? Damage.delete(disk, target.random)
                            : Damage.flipBits(disk, _ -> true, target.random));
        } else if (started) {
            Thread.sleep(FALL_BEHIND_MILLIS);
            if (!victim.replicas().isEmpty()) {
                target.announced(Damage.flipBits(disk, Maintenance::isLastSegment, target.random));
            }
        }
        stopped.start(0);
        Thread.sleep(NOTICE_MILLIS);
        trial.wipe(victim);
        endErrors.run();
        victim.start(0);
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
    private static void failSyncs(ConsensusTrial trial, Target target) throws InterruptedException {
        Host victim = target.victim();
        Disk disk = victim.disk();
        if (disk != null) {
            Runnable endErrors = target.testbed.log().expectErrors();
            target.until(disk.failSyncs(target.any(List.of(0.05, 0.3, 1.0))));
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
            Runnable heal = target.testbed
                    .network()
                    .partition((from, to) -> from.equals(victim.machine()) || to.equals(victim.machine()));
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
