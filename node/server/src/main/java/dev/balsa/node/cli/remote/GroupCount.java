package dev.balsa.node.cli.remote;

import dev.balsa.node.client.ClusterReport;
import dev.balsa.node.client.ClusterVersions;
import dev.balsa.node.client.ConnectOptions;
import dev.balsa.node.client.GroupLeader;
import dev.balsa.node.client.MetadataClient;
import dev.balsa.node.cluster.SlotReport;
import dev.balsa.node.cluster.SlotSpread;
import dev.balsa.node.cluster.SpecChange;
import dev.balsa.node.state.metadata.ClusterSpec;
import dev.balsa.node.state.metadata.PlacementPolicy;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.internal.InternalCommand;
import dev.balsa.proto.internal.NodeReport;
import dev.balsa.proto.internal.ScriptRequests;
import dev.balsa.proto.resp.RespReply;
import dev.balsa.proto.slot.Slots;
import dev.balsa.proxy.config.UserError;
import java.io.IOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Requests a number of groups, and follows the progress of the controller that carries the request out. Used by one
 * thread.
 */
public final class GroupCount {
    private static final int MAX = 1024;
    /** Each replica costs threads and a fraction of a core. */
    private static final int REPLICAS_OF_A_NODE_MAX = 64;

    private static final long MAP_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final String DESIRED = "groups-wished";

    private final Supplier<ClusterReport> reports;
    private final ConnectOptions access;
    private final SlotRequests orders;
    private final MetadataClient metadata;

    public GroupCount(Supplier<ClusterReport> reports, ConnectOptions access) {
        this.reports = reports;
        this.access = access;
        this.orders = new SlotRequests(reports, access);
        this.metadata = new MetadataClient(reports, access);
    }

    /** Stores the request. Returns false if the cluster already has that many groups. */
    public boolean setDesired(int count) throws IOException, InterruptedException {
        while (true) {
            ClusterSpec spec = spec(count);
            if (spec.desired() == count) {
                // The change is already in progress, so the nodes need not all be up.
                return true;
            }
            if (plan(spec, count).isEmpty()) {
                return false;
            }
            if (metadata.tryApply(spec, new SpecChange.SetGroupCount(count))) {
                return true;
            }
        }
    }

    private ClusterSpec spec(int count) throws IOException, InterruptedException {
        requirePossible(count);
        ClusterVersions.requireResharding(reports.get());
        return metadata.spec();
    }

    /**
     * Returns a warning if the only group is about to be split although scripts use undeclared keys; otherwise an empty
     * string.
     */
    public String scriptWarning(int count) throws IOException, InterruptedException {
        requirePossible(count);
        ClusterReport report = reports.get();
        if (count == 1 || report.map().groups().size() > 1 || desired(report) == count) {
            return "";
        }
        RespReply reply = new GroupLeader(able().map().groups().getFirst().id(), reports, access)
                .ask(InternalCommand.GET_SCRIPT.array(ScriptRequests.UNDECLARED));
        // An older release replies with a number.
        if (!(reply instanceof RespReply.Array(List<RespReply> uses)) || uses.isEmpty()) {
            return "";
        }
        return uses.stream()
                .map(NodeReport::of)
                .map(use -> "  " + use.text("script") + " used '" + use.text("key") + "' "
                        + TimeUnit.MILLISECONDS.toMinutes(use.number("age-millis")) + " min ago\n")
                .collect(Collectors.joining(
                        "",
                        "these scripts or functions access keys that they do not declare:\n",
                        "With several groups they are much slower, and can fail. Give all keys of each script the same"
                                + " hash tag, for example with the prefix {bull} in BullMQ. SCRIPT SHOW prints a script, and"
                                + " SCRIPT FLUSH clears this list."));
    }

    /** Describes the change that {@link #cancel} would stop; empty if there is none. */
    public List<String> underWay() {
        int desired = desired(reports.get());
        return desired == 0 ? List.of() : List.of("the change to " + many(desired) + " would be canceled");
    }

    /** Cancels a change of the number of groups. */
    public void cancel() throws IOException, InterruptedException {
        if (desired(reports.get()) != 0) {
            var _ = metadata.apply(new SpecChange.CancelResharding(), false);
        }
    }

    private void requirePossible(int count) {
        if (count < 1 || count > MAX) {
            throw new UserError("the number of groups must be from 1 to " + MAX + ", not " + count);
        }
        ClusterReport report = reports.get();
        requireCapacity(count, report.map().nodes().size(), ReplicaCount.desired(report));
    }

    /** @throws UserError if a node would have too many replicas */
    static void requireCapacity(int groups, int nodes, PlacementPolicy.Spread spread) {
        boolean all = spread.isAll() || !spread.whole().isEmpty();
        int each = all ? groups : Math.ceilDiv(groups * Math.min(nodes, spread.replicas()), nodes);
        if (each > REPLICAS_OF_A_NODE_MAX) {
            throw new UserError("a node would have replicas of " + each + " groups, but the limit is "
                    + REPLICAS_OF_A_NODE_MAX + ". Use fewer groups, or fewer replicas than nodes: balsa cluster"
                    + " replicas 3");
        }
    }

    /** Requires all nodes to be up: any node may have to bootstrap a new group, and all must learn of removed ones. */
    private ClusterReport able() {
        ClusterReport report = reports.get();
        for (ClusterReport.Answer answer : report.answers()) {
            String node = report.map().name(answer.node().id());
            if (answer.report() == null) {
                throw new UserError(node + " is not responding, and changing the number of groups requires all nodes:"
                        + " start it, or remove it with 'balsa cluster remove'");
            }
            if (!answer.report().has(DESIRED)) {
                throw new UserError(node + " runs an older release, which cannot change the number of groups: upgrade"
                        + " it first");
            }
        }
        return report;
    }

    private static int desired(ClusterReport report) {
        ClusterReport.Lead lead = report.leads().getFirst();
        return report.answers().stream()
                .filter(answer -> answer.report() != null && answer.node().equals(lead.leader()))
                .mapToInt(answer -> (int) answer.report().number(DESIRED))
                .findFirst()
                .orElse(0);
    }

    static String many(int groups) {
        return groups == 1 ? "one group" : groups + " groups";
    }

    // -- planning ---------------------------------------------------------------------------------------------------

    /** Validates the request, and describes it in one sentence for each step. */
    public List<String> plan(int count) throws IOException, InterruptedException {
        ClusterSpec spec = spec(count);
        return spec.desired() == count
                ? List.of("resharding to " + many(count) + " is already in progress")
                : plan(spec, count);
    }

    private List<String> plan(ClusterSpec spec, int count) throws IOException, InterruptedException {
        Conflicts.requireNoResharding(spec);
        ClusterReport report = able();
        SortedMap<Integer, SlotReport> states = orders.states(report.map());
        Conflicts.requireNoMigration(states.values());
        SortedMap<Integer, BitSet> held = new TreeMap<>();
        states.forEach((group, state) -> held.put(group, state.held()));
        List<Integer> there = List.copyOf(held.keySet());
        List<SlotSpread.Move> moves = moves(held, count);
        List<String> lines = new ArrayList<>();
        if (there.size() < count) {
            lines.add(many(count - there.size()) + " would be added");
        }
        long bytes = 0;
        for (SlotSpread.Move move : moves) {
            bytes += Copying.ofSlots(
                    report,
                    move.source(),
                    move.slots().cardinality(),
                    Objects.requireNonNull(held.get(move.source())).cardinality());
            String target = there.contains(move.target()) ? "group " + move.target() : "a new group";
            lines.add("group " + move.source() + " would send " + move.slots().cardinality() + " slots to " + target
                    + ": " + Slots.text(move.slots()));
        }
        for (int id : there.subList(Math.min(count, there.size()), there.size())) {
            lines.add("group " + id + " would be removed");
        }
        if (!moves.isEmpty()) {
            orders.requireMovable(report);
        }
        if (!lines.isEmpty()) {
            Conflicts.requireNoReplicaChange(report, spec.policy());
            lines.add(Copying.estimate(bytes));
        }
        return lines;
    }

    private static List<SlotSpread.Move> moves(SortedMap<Integer, BitSet> held, int count) {
        SortedMap<Integer, BitSet> all = new TreeMap<>(held);
        while (all.size() < count) {
            all.put(all.lastKey() + 1, new BitSet());
        }
        return SlotSpread.of(all, all.keySet().stream().limit(count).toList());
    }

    /**
     * Waits until the cluster has {@code count} groups with equal shares of the slots.
     *
     * @return false on timeout
     * @throws UserError if resharding was canceled or abandoned
     */
    public boolean await(int count, long untilNanos, ChangeProgress progress) throws IOException, InterruptedException {
        boolean ended = Polling.untilAnswered(untilNanos, () -> {
            // The status of a node may be older than the request.
            if (metadata.spec().desired() != count) {
                return true;
            }
            report(count, progress);
            return false;
        });
        // The node that is asked may learn of the last map a little later.
        if (ended
                && !Polling.until(
                        System.nanoTime() + MAP_NANOS,
                        () -> isEven(reports.get().map(), count))) {
            throw new UserError("resharding was canceled or abandoned before it was complete, and the cluster has "
                    + many(reports.get().map().groups().size()) + ": repeat the command to resume. The leader of"
                    + " group 0 logs the reason for abandoning it");
        }
        return ended;
    }

    private static boolean isEven(ClusterMap map, int count) {
        SortedMap<Integer, BitSet> held = new TreeMap<>();
        map.groups().forEach(group -> held.put(group.id(), group.slotSet()));
        return held.size() == count && moves(held, count).isEmpty();
    }

    /** What remains to be moved is each group's surplus over its final share. */
    private void report(int count, ChangeProgress progress) throws IOException, InterruptedException {
        ClusterReport report = reports.get();
        int slots = 0;
        long bytes = 0;
        int position = 0;
        for (Map.Entry<Integer, SlotReport> group : orders.states(report.map()).entrySet()) {
            int held = group.getValue().held().cardinality()
                    + group.getValue().leaving().cardinality();
            int surplus = Math.max(0, held - (position++ < count ? Math.ceilDiv(Slots.COUNT, count) : 0));
            slots += surplus;
            bytes += Copying.ofSlots(report, group.getKey(), surplus, held);
        }
        progress.update(many(report.map().groups().size()) + ", " + slots + " slots remaining", slots, bytes);
    }
}
