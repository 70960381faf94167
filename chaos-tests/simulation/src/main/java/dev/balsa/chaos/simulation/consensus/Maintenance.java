package dev.balsa.chaos.simulation.consensus;

import dev.balsa.chaos.simulation.trial.Fault;
import dev.balsa.chaos.simulation.trial.Target;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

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
    RECOVER(Maintenance::recover);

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
