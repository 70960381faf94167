package dev.balsa.chaos.simulation.cluster;

import dev.balsa.chaos.simulation.RareState;
import dev.balsa.chaos.simulation.runtime.SimulatedProcess;
import dev.balsa.chaos.simulation.trial.Breakpoint;
import dev.balsa.chaos.simulation.trial.Target;
import dev.balsa.node.change.Change;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.slot.Slots;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;

/** The thread of a slot migration stalls at some step, and the cluster moves on without it. */
record StalledMigration(Operator operator, Target target) {
    private static final int STEP_MILLIS = 4_000;
    private static final int RESUMED_MILLIS = 300;
    private static final int RACES = 2;

    /** The deposed leader continues in the middle of the next leader's attempt. */
    void race() throws InterruptedException {
        for (int i = 0; i < RACES; i++) {
            raceOnce();
        }
    }

    private void raceOnce() throws InterruptedException {
        List<RareState> steps = RareState.MIGRATION_STEPS;
        // Most can go wrong around the fence, which is in the middle.
        int step = (target.random.nextInt(steps.size()) + target.random.nextInt(steps.size()) + 1) / 2;
        stallAt(steps.get(step), (source, stalled, _) -> {
            try (Breakpoint next = target.breakAt(target.any(steps.subList(step, steps.size())))) {
                operator.send(source, "FAILOVER");
                var _ = next.await(STEP_MILLIS);
                Thread.sleep(RESUMED_MILLIS);
                stalled.resume();
                Thread.sleep(RESUMED_MILLIS);
            }
        });
    }

    /** The migration is canceled, and its source dies before it can tell the target. */
    void abandon() throws InterruptedException {
        stallAt(RareState.MIGRATION_CATCHING_UP, (source, _, _) -> {
            operator.request(new Change.Cancel());
            target.stop(List.of(source), server -> server.signal(SimulatedProcess::kill));
        });
    }

    /** The deposed leader continues when the slots have reached the target through a third group. */
    void overtake() throws InterruptedException {
        stallAt(RareState.MIGRATION_BEGUN, (source, _, groups) -> {
            operator.request(new Change.Cancel());
            operator.send(source, "FAILOVER");
            operator.submit(move(groups.getFirst(), groups.getLast()));
            operator.submit(move(groups.getFirst(), groups.get(1)));
        });
    }

    private interface Meanwhile {
        /** @param groups the source, the target and then the others */
        void run(Server source, Breakpoint stalled, List<ClusterMap.Group> groups) throws InterruptedException;
    }

    private void stallAt(RareState step, Meanwhile meanwhile) throws InterruptedException {
        List<ClusterMap.Group> groups = new ArrayList<>(Convergence.groups(operator.cluster()));
        Collections.shuffle(groups, target.random);
        groups.sort(Comparator.comparing(group -> group.slotSet().isEmpty()));
        if (groups.size() > 1) {
            try (Breakpoint stalled = target.breakAt(step)) {
                operator.request(move(groups.getFirst(), groups.get(1)));
                if (stalled.await(STEP_MILLIS).orElse(null) instanceof Server source) {
                    meanwhile.run(source, stalled, groups);
                }
            }
        }
    }

    private static Change move(ClusterMap.Group from, ClusterMap.Group to) {
        BitSet slots = from.slotSet();
        return new Change.MoveSlots(slots.get(0, slots.nextSetBit(0) + Slots.COUNT / 4), to.id());
    }
}
