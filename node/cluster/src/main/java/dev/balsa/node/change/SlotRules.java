package dev.balsa.node.change;

import dev.balsa.node.change.Outcome.Plan;
import dev.balsa.node.change.Outcome.Progress;
import dev.balsa.node.change.Refusal.Code;
import dev.balsa.node.cluster.SlotReport;
import dev.balsa.node.state.metadata.ClusterSpec;
import dev.balsa.node.status.ClusterReport;
import dev.balsa.node.status.NodeStatus;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.error.UserError;
import dev.balsa.proto.internal.SlotMessages;
import dev.balsa.proto.log.ClusterVersion;
import dev.balsa.proto.slot.Slots;
import java.io.IOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;

/** Requests and cancels slot migrations. Each source group stores its requests, so they outlast a failover. */
record SlotRules(Attempt attempt) {
    private static final String ABILITY = "migrate slots";

    /**
     * A validated request.
     *
     * @param missing the slots that the target does not own yet
     */
    private record Checked(ClusterSpec spec, ClusterReport report, Map<Integer, SlotReport> states, BitSet missing) {}

    Plan move(Change.MoveSlots change) throws IOException, InterruptedException {
        Checked checked = check(change);
        String target = "group " + change.target();
        if (checked.missing.isEmpty()) {
            return Plan.nothingToDo(target + " already owns these slots");
        }
        if (!attempt.dryRun()) {
            request(change, checked);
            return Plan.of(checked.missing.cardinality() + " slots are moving to " + target
                    + "; 'balsa cluster cancel' stops the migration");
        }
        List<String> lines = new ArrayList<>();
        checked.states.forEach((group, state) -> {
            if (state.held().intersects(checked.missing)) {
                lines.add(Phrases.wouldSend(group, common(state.held(), checked.missing), target));
            }
        });
        lines.add(Copying.estimate(bytes(checked.report, checked.states, checked.missing)));
        return new Plan(true, lines, List.of());
    }

    private Checked check(Change.MoveSlots change) throws IOException, InterruptedException {
        ClusterSpec spec = attempt.spec();
        ClusterReport report = attempt.reportIfAble(ABILITY);
        Conflicts.requireNoResharding(spec);
        int target = report.group(change.target()).id();
        SortedMap<Integer, SlotReport> states = attempt.slots(report.map());
        Conflicts.requireNoOtherTarget(states.values(), change.slots(), target);
        if (Objects.requireNonNull(states.get(target)).ended()) {
            throw new Refusal(
                    Code.INVALID,
                    "group " + target + " was about to be removed and accepts no slots: choose another"
                            + " group, or run 'balsa cluster groups' again");
        }
        BitSet missing = missing(change, states);
        if (!missing.isEmpty()) {
            requireMovable(spec, report);
        }
        return new Checked(spec, report, states, missing);
    }

    /** @throws Refusal if replicas are about to move, or slots would not migrate until an operator intervenes */
    void requireMovable(ClusterSpec spec, ClusterReport report) throws IOException, InterruptedException {
        Conflicts.requireNoReplicaChange(report, spec.policy());
        for (ClusterReport.Answer answer : report.answers()) {
            String obstacle = answer.report() == null ? "" : obstacle(answer.node(), answer.report());
            if (!obstacle.isEmpty()) {
                throw new Refusal(
                        Code.SETTINGS,
                        "slots cannot migrate with the settings of "
                                + report.map().name(answer.node()) + ": " + obstacle);
            }
        }
        // A request for no slots changes nothing, but a group that replicates another server refuses it.
        ClusterMap.Group first = report.map().groups().getFirst();
        attempt.call(first.id(), SlotMessages.request(first.slotSet(), first.id(), new BitSet()));
    }

    private String obstacle(ClusterMap.Node node, NodeStatus status) throws IOException, InterruptedException {
        if (!status.predates(ClusterVersion.V3)) {
            return status.migrationObstacle();
        }
        return attempt.setting(node, "appendfsync").equals("always")
                        && attempt.setting(node, "feed-max-bytes").equals("0")
                ? ""
                : "its release needs appendfsync 'always' and feed-max-bytes 0";
    }

    /** A request that is refused is withdrawn from all groups. */
    private void request(Change.MoveSlots change, Checked checked) throws IOException, InterruptedException {
        int target = change.target();
        List<ClusterMap.Group> sources = checked.report.map().groups().stream()
                .filter(group -> group.id() != target)
                .toList();
        try {
            for (ClusterMap.Group source : sources) {
                attempt.call(source.id(), SlotMessages.request(source.slotSet(), target, change.slots(), change.id()));
            }
            confirm(change, checked.spec);
        } catch (IOException e) {
            throw new IOException(e.getMessage() + ". Some of the slots may be moving: repeat the command", e);
        } catch (UserError refusal) {
            // What an earlier command has requested stays in force.
            BitSet added = Slots.without(checked.missing, requested(checked.states.values(), target));
            for (ClusterMap.Group source : sources) {
                attempt.call(source.id(), SlotMessages.cancel(target, added));
            }
            throw refusal;
        }
    }

    /**
     * Raises the version of the spec, which does not hold the requests. Of two conflicting changes that have read the
     * same version, one then fails its compare-and-set, repeats its checks and sees the other.
     */
    private void confirm(Change.MoveSlots change, ClusterSpec validated) throws IOException, InterruptedException {
        ClusterSpec seen = validated;
        while (true) {
            try {
                attempt.store(seen.with(seen.policy()));
                return;
            } catch (Attempt.Superseded _) {
                seen = check(change).spec;
            }
        }
    }

    Plan cancel() throws IOException, InterruptedException {
        ClusterSpec spec = attempt.spec();
        ClusterMap map = attempt.reportIfAble(ABILITY).map();
        List<String> lines = new ArrayList<>();
        if (!spec.isDone()) {
            attempt.store(spec.canceled());
            lines.add((spec.desired() == 0 ? "the new group" : "the change to " + Phrases.groupCount(spec.desired()))
                    + " would be canceled");
        }
        if (attempt.dryRun()) {
            attempt.slots(map)
                    .forEach((group, state) -> state.requests()
                            .forEach((target, slots) -> lines.add("group " + group + " would keep "
                                    + slots.cardinality() + " slots that are scheduled to move to group " + target
                                    + ": " + Slots.text(slots))));
            return Plan.of(lines, "nothing to do: no slots are moving");
        }
        for (int group : map.groupIds()) {
            attempt.call(group, SlotMessages.cancel());
        }
        return Plan.of("no more slots will move; repeat the original command to resume");
    }

    /** A migration is done when the target owns the slots and the map shows that. */
    Progress progress(Change.MoveSlots change) throws IOException, InterruptedException {
        ClusterReport report = attempt.report();
        ClusterMap.Group target = report.group(change.target());
        SortedMap<Integer, SlotReport> states = attempt.slots(report.map());
        BitSet missing = missing(change, states);
        BitSet idle = idle(change, states);
        // The groups are asked in turn, so a slot that moves meanwhile appears idle once.
        if (!idle.isEmpty() && idle.intersects(idle(change, attempt.slots(report.map())))) {
            throw new Refusal(
                    Code.CANCELED,
                    "the migration was canceled, and group " + target.id() + " lacks " + missing.cardinality()
                            + " of the slots: repeat the command to resume");
        }
        if (missing.isEmpty() && Slots.without(change.slots(), target.slotSet()).isEmpty()) {
            return Progress.done(report.map());
        }
        return Progress.pending(
                missing.isEmpty() ? "updating the cluster map" : missing.cardinality() + " slots remaining",
                missing.cardinality(),
                bytes(report, states, missing));
    }

    /** A cancellation is done when no slots are migrating and the map shows where they are. */
    Progress cancelProgress() throws IOException, InterruptedException {
        ClusterReport report = attempt.report();
        long busy = attempt.slots(report.map()).entrySet().stream()
                .filter(group -> group.getValue().isMigrating()
                        || !group.getValue()
                                .held()
                                .equals(report.group(group.getKey()).slotSet()))
                .count();
        return busy == 0
                ? Progress.done(report.map())
                : Progress.pending("the last batch is still in progress", busy, 0);
    }

    private static BitSet missing(Change.MoveSlots change, Map<Integer, SlotReport> states) {
        return Slots.without(
                change.slots(),
                Objects.requireNonNull(states.get(change.target())).held());
    }

    /** Returns the missing slots that no group is going to send. */
    private static BitSet idle(Change.MoveSlots change, Map<Integer, SlotReport> states) {
        BitSet idle = Slots.without(missing(change, states), requested(states.values(), change.target()));
        states.values().forEach(state -> idle.andNot(state.leaving()));
        return idle;
    }

    /** Returns the slots that are requested for a target. */
    private static BitSet requested(Collection<SlotReport> states, int target) {
        BitSet all = new BitSet();
        states.forEach(state -> all.or(state.requests().getOrDefault(target, new BitSet())));
        return all;
    }

    private static long bytes(ClusterReport report, Map<Integer, SlotReport> states, BitSet slots) {
        return states.entrySet().stream()
                .mapToLong(group -> Copying.ofSlots(
                        report,
                        group.getKey(),
                        common(group.getValue().held(), slots).cardinality(),
                        group.getValue().held().cardinality()))
                .sum();
    }

    private static BitSet common(BitSet slots, BitSet others) {
        BitSet both = (BitSet) slots.clone();
        both.and(others);
        return both;
    }
}
