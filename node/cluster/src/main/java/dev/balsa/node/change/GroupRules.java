package dev.balsa.node.change;

import dev.balsa.node.change.Outcome.Plan;
import dev.balsa.node.change.Outcome.Progress;
import dev.balsa.node.change.Refusal.Code;
import dev.balsa.node.cluster.Placement;
import dev.balsa.node.cluster.SlotReport;
import dev.balsa.node.cluster.SlotSpread;
import dev.balsa.node.state.metadata.ClusterSpec;
import dev.balsa.node.state.metadata.PlacementPolicy;
import dev.balsa.node.status.ClusterReport;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.internal.InternalCommand;
import dev.balsa.proto.internal.PlainValues;
import dev.balsa.proto.internal.RecordCodec;
import dev.balsa.proto.internal.ScriptRequests;
import dev.balsa.proto.internal.UndeclaredKey;
import dev.balsa.proto.resp.RespReply;
import dev.balsa.proto.slot.Slots;
import java.io.IOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Changes the number of groups in the spec, which the group controller follows. */
record GroupRules(Attempt attempt) {
    private static final String ABILITY = "change the number of groups";
    private static final int MAX = 1024;
    /** Each replica costs threads and a fraction of a core. */
    private static final int REPLICAS_OF_A_NODE_MAX = 64;

    Plan set(Change.SetGroups change) throws IOException, InterruptedException {
        int count = count(change);
        ClusterSpec spec = attempt.spec();
        ClusterReport report = attempt.reportIfAble(ABILITY);
        ClusterMap map = report.map();
        requireCapacity(count, map.nodes().size(), spec.policy().spread());
        Plan started = Plan.of("resharding has started; 'balsa cluster cancel' stops it");
        if (spec.desired() == count) {
            return attempt.dryRun()
                    ? Plan.of("resharding to " + Phrases.groupCount(count) + " is already in progress")
                    : started;
        }
        Conflicts.requireNoResharding(spec);
        // Any node may have to bootstrap a new group, and all must learn of removed ones.
        Conflicts.requireAllNodes(report, "changing the number of groups requires all nodes");
        List<String> steps = plan(spec, report, count);
        String warning = change.force() || count == 1 || map.groups().size() > 1 ? "" : scriptWarning(map);
        if (attempt.dryRun()) {
            return Plan.of(Stream.concat(steps.stream(), warning.lines()).toList(), "nothing to do");
        }
        if (!warning.isEmpty()) {
            throw new Refusal(Code.UNDECLARED_KEYS, warning + " To add groups nevertheless, use --force.");
        }
        if (steps.isEmpty()) {
            return Plan.nothingToDo("the cluster already has that many groups, and the slots are spread evenly");
        }
        attempt.store(spec.withGroupCount(count, map.groupIds()));
        return started;
    }

    Plan add(Change.AddGroup change) throws IOException, InterruptedException {
        ClusterSpec spec = attempt.spec();
        ClusterReport report = attempt.reportIfAble(ABILITY);
        ClusterMap map = report.map();
        ClusterMap.Node node = report.node(change.node());
        List<String> pending = spec.bootstrapping().get(change.group());
        if (pending != null ? pending.getFirst().equals(node.id()) : map.group(change.group()) != null) {
            return Plan.nothingToDo("group " + change.group() + " has been added");
        }
        Conflicts.requireNoResharding(spec);
        if (change.group() != spec.nextId(map.groupIds())) {
            throw new Refusal(
                    Code.CONFLICT, "the next group has the ID " + spec.nextId(map.groupIds()) + ": try again");
        }
        new SlotRules(attempt).requireMovable(spec, report);
        LeaderRules.requireNotDrained(map, spec.policy(), node);
        requireCapacity(
                map.groups().size() + 1, map.nodes().size(), spec.policy().spread());
        List<String> members = new ArrayList<>(
                Placement.initialMembers(map, 1, spec.policy().spread(), Placement.zones(map, report.zones()))
                        .getFirst());
        // The first member distinguishes a repetition from another node's request.
        members.remove(Math.max(0, members.indexOf(node.id())));
        members.addFirst(node.id());
        attempt.store(spec.bootstrap(map.groupIds(), List.of(members)));
        return Plan.of("a group " + (attempt.dryRun() ? "would be" : "is being") + " added on " + map.names(members));
    }

    private static int count(Change.SetGroups change) {
        if (change.count() < 1 || change.count() > MAX) {
            throw new Refusal(
                    Code.INVALID, "the number of groups must be from 1 to " + MAX + ", not " + change.count());
        }
        return change.count();
    }

    /** @throws Refusal if a node would have too many replicas */
    static void requireCapacity(int groups, int nodes, PlacementPolicy.Spread spread) {
        boolean all = spread.isAll() || !spread.whole().isEmpty();
        int each = all ? groups : Math.ceilDiv(groups * Math.min(nodes, spread.replicas()), nodes);
        if (each > REPLICAS_OF_A_NODE_MAX) {
            throw new Refusal(
                    Code.CAPACITY,
                    "a node would have replicas of " + each + " groups, but the limit is "
                            + REPLICAS_OF_A_NODE_MAX + ". Use fewer groups, or fewer replicas than nodes: balsa cluster"
                            + " replicas 3");
        }
    }

    /** Returns a warning if scripts in the only group use undeclared keys; otherwise an empty string. */
    private String scriptWarning(ClusterMap map) throws IOException, InterruptedException {
        RespReply reply =
                attempt.call(map.groups().getFirst().id(), InternalCommand.GET_SCRIPT.words(ScriptRequests.UNDECLARED));
        // An older release replies with a number.
        if (!(PlainValues.of(reply) instanceof List<?> uses) || uses.isEmpty()) {
            return "";
        }
        return uses.stream()
                .map(use -> RecordCodec.decode(UndeclaredKey.class, use))
                .map(use -> "  " + use.script() + " used '" + use.key() + "' "
                        + TimeUnit.MILLISECONDS.toMinutes(use.ageMillis()) + " min ago\n")
                .collect(Collectors.joining(
                        "",
                        "these scripts or functions access keys that they do not declare:\n",
                        "With several groups they are much slower, and can fail. Give all keys of each script the same"
                                + " hash tag, for example with the prefix {bull} in BullMQ. SCRIPT SHOW prints a"
                                + " script, and SCRIPT FLUSH clears this list."));
    }

    /** Validates the migrations, and describes the change in one sentence for each step. */
    private List<String> plan(ClusterSpec spec, ClusterReport report, int count)
            throws IOException, InterruptedException {
        SortedMap<Integer, SlotReport> states = attempt.slots(report.map());
        Conflicts.requireNoMigration(states.values());
        SortedMap<Integer, BitSet> held = new TreeMap<>();
        states.forEach((group, state) -> held.put(group, state.held()));
        List<SlotSpread.Move> moves = moves(held, count);
        if (!moves.isEmpty()) {
            new SlotRules(attempt).requireMovable(spec, report);
        } else if (held.size() != count) {
            Conflicts.requireNoReplicaChange(report, spec.policy());
        } else {
            return List.of();
        }
        List<String> lines = new ArrayList<>();
        if (held.size() < count) {
            lines.add(Phrases.groupCount(count - held.size()) + " would be added");
        }
        long bytes = 0;
        for (SlotSpread.Move move : moves) {
            bytes += Copying.ofSlots(
                    report,
                    move.source(),
                    move.slots().cardinality(),
                    Objects.requireNonNull(held.get(move.source())).cardinality());
            lines.add(Phrases.wouldSend(
                    move.source(),
                    move.slots(),
                    held.containsKey(move.target()) ? "group " + move.target() : "a new group"));
        }
        held.keySet().stream().skip(count).forEach(id -> lines.add("group " + id + " would be removed"));
        lines.add(Copying.estimate(bytes));
        return lines;
    }

    private static List<SlotSpread.Move> moves(SortedMap<Integer, BitSet> held, int count) {
        SortedMap<Integer, BitSet> all = new TreeMap<>(held);
        while (all.size() < count) {
            all.put(all.lastKey() + 1, new BitSet());
        }
        return SlotSpread.of(all, all.keySet().stream().limit(count).toList());
    }

    Progress progress(Change.SetGroups change) throws IOException, InterruptedException {
        int count = count(change);
        boolean ended = attempt.spec().desired() != count;
        ClusterReport report = attempt.report();
        String groups = Phrases.groupCount(report.map().groups().size());
        if (ended) {
            if (isEven(report.map(), count)) {
                return Progress.done(report.map());
            }
            throw new Refusal(
                    Code.CANCELED,
                    "resharding was canceled or abandoned before it was complete, and the cluster has " + groups
                            + ": repeat the command to resume. The leader of group 0 logs the reason for abandoning"
                            + " it");
        }
        // What remains to be moved is each group's surplus over its final share.
        int slots = 0;
        long bytes = 0;
        int position = 0;
        for (Map.Entry<Integer, SlotReport> group : attempt.slots(report.map()).entrySet()) {
            int held = group.getValue().held().cardinality()
                    + group.getValue().leaving().cardinality();
            int surplus = Math.max(0, held - (position++ < count ? Math.ceilDiv(Slots.COUNT, count) : 0));
            slots += surplus;
            bytes += Copying.ofSlots(report, group.getKey(), surplus, held);
        }
        return Progress.pending(groups + ", " + slots + " slots remaining", slots, bytes);
    }

    private static boolean isEven(ClusterMap map, int count) {
        SortedMap<Integer, BitSet> held = new TreeMap<>();
        map.groups().forEach(group -> held.put(group.id(), group.slotSet()));
        return held.size() == count && moves(held, count).isEmpty();
    }

    Progress bootstrapProgress() throws IOException, InterruptedException {
        return attempt.spec().bootstrapping().isEmpty()
                ? Progress.done(attempt.report().map())
                : Progress.pending("the new group has no leader yet", 1, 0);
    }
}
