package dev.balsa.node.cli.remote;

import dev.balsa.node.client.ClusterReport;
import dev.balsa.node.client.ClusterVersions;
import dev.balsa.node.client.ConnectOptions;
import dev.balsa.node.client.GroupLeader;
import dev.balsa.node.client.MetadataClient;
import dev.balsa.node.client.RespClient;
import dev.balsa.node.cluster.SlotReport;
import dev.balsa.node.cluster.SpecChange;
import dev.balsa.node.state.metadata.ClusterSpec;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.internal.InternalCommand;
import dev.balsa.proto.internal.NodeReport;
import dev.balsa.proto.resp.RespReply;
import dev.balsa.proto.slot.Slots;
import dev.balsa.proxy.config.UserError;
import java.io.IOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * Requests slot migrations. Each group exports those of the slots that it owns, also across a change of leader.
 * Used by one thread.
 *
 * @param reports supplies a fresh report, to find the current leaders
 */
public record SlotRequests(Supplier<ClusterReport> reports, ConnectOptions access) {
    private static final int TIMEOUT_MILLIS = 5_000;

    /**
     * A validated request.
     *
     * @param spec the spec at the time of the validation
     * @param missing the slots that the target does not own yet
     */
    private record Checked(ClusterSpec spec, ClusterReport report, Map<Integer, SlotReport> states, BitSet missing) {}

    /** @throws UserError if the request conflicts with a running change, or could never proceed */
    private Checked check(BitSet slots, int target) throws IOException, InterruptedException {
        ClusterVersions.requireResharding(reports.get());
        ClusterSpec spec = new MetadataClient(reports, access).spec();
        ClusterReport report = reports.get();
        Conflicts.requireNoResharding(spec);
        ClusterMap.Group _ = LeaderPreference.group(report.map(), target);
        SortedMap<Integer, SlotReport> states = states(report.map());
        Conflicts.requireNoOtherTarget(states.values(), slots, target);
        SlotReport receiver = Objects.requireNonNull(states.get(target));
        BitSet missing = without(slots, receiver.held());
        if (receiver.ended()) {
            throw new UserError("group " + target + " was about to be removed and accepts no slots: choose another"
                    + " group, or run 'balsa cluster groups' again");
        }
        if (!missing.isEmpty()) {
            Conflicts.requireNoReplicaChange(report, spec.policy());
            requireMovable(report);
        }
        return new Checked(spec, report, states, missing);
    }

    /** @throws UserError if slots would not migrate until an operator intervenes */
    void requireMovable(ClusterReport report) throws IOException, InterruptedException {
        for (ClusterReport.Answer answer : report.answers()) {
            String obstacle = answer.report() == null ? "" : obstacle(answer.node(), answer.report());
            if (!obstacle.isEmpty()) {
                throw new UserError("slots cannot migrate with the settings of "
                        + report.map().name(answer.node()) + ": " + obstacle);
            }
        }
        // A request for no slots changes nothing, but a group that replicates another server refuses it.
        ClusterMap.Group first = report.map().groups().getFirst();
        var _ = order(first, first.id(), new BitSet());
    }

    private String obstacle(ClusterMap.Node node, NodeReport status) throws IOException {
        if (status.has("migration-obstacle")) {
            return status.text("migration-obstacle");
        }
        // An older release reports only its settings.
        try (RespClient client = RespClient.open(ClusterReport.addressOf(node), access, TIMEOUT_MILLIS)) {
            NodeReport settings = NodeReport.of(client.ask("CONFIG", "GET", "appendfsync", "feed-max-bytes"));
            return settings.text("appendfsync").equals("always")
                            && settings.text("feed-max-bytes").equals("0")
                    ? ""
                    : "its release needs appendfsync 'always' and feed-max-bytes 0";
        }
    }

    private static BitSet without(BitSet slots, BitSet others) {
        BitSet rest = (BitSet) slots.clone();
        rest.andNot(others);
        return rest;
    }

    private static BitSet common(BitSet slots, BitSet others) {
        BitSet both = (BitSet) slots.clone();
        both.and(others);
        return both;
    }

    /** Returns the slots that are requested for a target. */
    private static BitSet requested(Collection<SlotReport> states, int target) {
        BitSet all = new BitSet();
        states.forEach(state -> all.or(state.requests().getOrDefault(target, new BitSet())));
        return all;
    }

    /** Validates a request, and describes it in one sentence for each group that owns some of the slots. */
    public List<String> plan(BitSet slots, int target) throws IOException, InterruptedException {
        Checked checked = check(slots, target);
        List<String> lines = new ArrayList<>();
        checked.states().forEach((group, state) -> {
            BitSet sent = common(state.held(), checked.missing());
            if (!sent.isEmpty()) {
                lines.add("group " + group + " would send " + sent.cardinality() + " slots to group " + target + ": "
                        + Slots.text(sent));
            }
        });
        if (!lines.isEmpty()) {
            lines.add(Copying.estimate(bytes(checked.report(), checked.states(), checked.missing())));
        }
        return lines;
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

    /** Describes what {@link #cancel} would stop, in one sentence for each request. */
    public List<String> underWay() throws IOException, InterruptedException {
        List<String> lines = new ArrayList<>();
        for (ClusterMap.Group group : reports.get().map().groups()) {
            state(group)
                    .requests()
                    .forEach((target, slots) -> lines.add("group " + group.id() + " would keep "
                            + slots.cardinality() + " slots that are scheduled to move to group " + target + ": "
                            + Slots.text(slots)));
        }
        return lines;
    }

    /**
     * Submits the request, and returns the number of slots to be moved.
     *
     * @throws UserError if the request is refused, in which case it is withdrawn from all groups
     */
    public int give(BitSet slots, int target) throws IOException, InterruptedException {
        Checked checked = check(slots, target);
        if (checked.missing().isEmpty()) {
            return 0;
        }
        List<ClusterMap.Group> sources = checked.report().map().groups().stream()
                .filter(group -> group.id() != target)
                .toList();
        try {
            for (ClusterMap.Group group : sources) {
                var _ = order(group, target, slots);
            }
            ClusterSpec seen = checked.spec();
            while (!new MetadataClient(reports, access).tryApply(seen, new SpecChange.ConfirmMigration())) {
                seen = check(slots, target).spec();
            }
            return checked.missing().cardinality();
        } catch (GroupLeader.NoAnswer silence) {
            throw new UserError(silence.getMessage() + ". Some of the slots may be moving: repeat the command");
        } catch (UserError refusal) {
            // What an earlier command has requested stays in force.
            String added = Slots.text(
                    without(checked.missing(), requested(checked.states().values(), target)));
            for (ClusterMap.Group group : sources) {
                var _ = ask(group, "CANCEL", Integer.toString(target), added);
            }
            throw refusal;
        }
    }

    private RespReply order(ClusterMap.Group source, int target, BitSet slots)
            throws IOException, InterruptedException {
        return ask(source, "ORDER", Slots.text(source.slotSet()), Integer.toString(target), Slots.text(slots));
    }

    /** Cancels all requests. A batch in progress completes normally. */
    public void cancel() throws IOException, InterruptedException {
        for (ClusterMap.Group group : reports.get().map().groups()) {
            ask(group, "CANCEL");
        }
    }

    /**
     * Waits until the target owns the slots and the map reflects that.
     *
     * @return false on timeout
     * @throws UserError if the migration was canceled
     */
    public boolean await(BitSet slots, int target, long untilNanos, ChangeProgress progress)
            throws IOException, InterruptedException {
        BitSet abandoned = new BitSet();
        return Polling.untilAnswered(untilNanos, () -> {
            ClusterReport report = reports.get();
            ClusterMap.Group receiver = LeaderPreference.group(report.map(), target);
            SortedMap<Integer, SlotReport> states = states(report.map());
            BitSet missing =
                    without(slots, Objects.requireNonNull(states.get(target)).held());
            BitSet idle = without(missing, requested(states.values(), target));
            states.values().forEach(state -> idle.andNot(state.leaving()));
            // The groups are asked in turn, so a slot that moves meanwhile appears idle once.
            if (idle.intersects(abandoned)) {
                throw new UserError("the migration was canceled, and group " + target + " lacks "
                        + missing.cardinality() + " of the slots: repeat the command to resume");
            }
            abandoned.clear();
            abandoned.or(idle);
            if (missing.isEmpty() && without(slots, receiver.slotSet()).isEmpty()) {
                return true;
            }
            progress.update(
                    missing.isEmpty() ? "updating the cluster map" : missing.cardinality() + " slots remaining",
                    missing.cardinality(),
                    bytes(report, states, missing));
            return false;
        });
    }

    /** Waits until no slots are migrating and the map shows where they are. Returns false on timeout. */
    public boolean awaitIdle(long untilNanos) throws IOException, InterruptedException {
        return Polling.untilAnswered(untilNanos, () -> {
            for (ClusterMap.Group group : reports.get().map().groups()) {
                SlotReport state = state(group);
                if (state.isMigrating() || !state.held().equals(group.slotSet())) {
                    return false;
                }
            }
            return true;
        });
    }

    /** Returns the slots and requests of each group, by group id. */
    SortedMap<Integer, SlotReport> states(ClusterMap map) throws IOException, InterruptedException {
        TreeMap<Integer, SlotReport> states = new TreeMap<>();
        for (ClusterMap.Group group : map.groups()) {
            states.put(group.id(), state(group));
        }
        return states;
    }

    private SlotReport state(ClusterMap.Group group) throws IOException, InterruptedException {
        return SlotReport.of(group, ask(group, "SHOW"));
    }

    private RespReply ask(ClusterMap.Group group, String... words) throws IOException, InterruptedException {
        return new GroupLeader(group.id(), reports, access).ask(InternalCommand.SLOTS.array(List.of(words)));
    }
}
