package dev.balsa.node.cli.remote;

import dev.balsa.node.client.ClusterReport;
import dev.balsa.node.client.ConnectOptions;
import dev.balsa.node.client.GroupLeader;
import dev.balsa.node.client.MetadataClient;
import dev.balsa.node.cluster.SlotSpread;
import dev.balsa.node.cluster.SpecChange;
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
import java.util.SortedMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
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
    private static final int LOOK_MILLIS = 500;
    private static final int MAP_LOOKS = 10;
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
        requirePossible(count);
        if (desired(reports.get()) == count) {
            // The change is already in progress, so the nodes need not all be up.
            return true;
        }
        ClusterReport report = able();
        if (report.map().groups().size() == count && desired(report) == 0 && moves(report.map(), count).isEmpty()) {
            return false;
        }
        var _ = metadata.apply(new SpecChange.SetGroupCount(count), false);
        return true;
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
        return uses.stream().map(NodeReport::of)
                .map(use -> "  " + use.text("script") + " used '" + use.text("key") + "' "
                        + TimeUnit.MILLISECONDS.toMinutes(use.number("age-millis")) + " min ago\n")
                .collect(Collectors.joining("", "these scripts or functions access keys that they do not declare:\n",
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

    /** @throws UserError if the number of groups is changing, because the controller then assigns the slots */
    public void requireCalm() {
        int desired = desired(reports.get());
        if (desired != 0) {
            throw new UserError("the cluster is resharding to " + many(desired)
                    + ": wait until that has finished, or stop it with 'balsa cluster cancel'");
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
                .mapToInt(answer -> (int) answer.report().number(DESIRED)).findFirst().orElse(0);
    }

    private static String many(int groups) {
        return groups == 1 ? "one group" : groups + " groups";
    }

    // -- planning ---------------------------------------------------------------------------------------------------

    /** Describes what the request would do, in one sentence for each step. */
    public List<String> plan(int count) throws IOException, InterruptedException {
        requirePossible(count);
        ClusterReport report = able();
        List<Integer> there = report.map().groups().stream().map(ClusterMap.Group::id).toList();
        List<String> lines = new ArrayList<>();
        if (there.size() < count) {
            lines.add(many(count - there.size()) + " would be added");
        }
        long bytes = 0;
        for (SlotSpread.Move move : moves(report.map(), count)) {
            bytes += Copying.ofSlots(report, move.source(), move.slots());
            String target = there.contains(move.target()) ? "group " + move.target() : "a new group";
            lines.add("group " + move.source() + " would send " + move.slots().cardinality() + " slots to " + target
                    + ": " + Slots.text(move.slots()));
        }
        for (int id : there.subList(Math.min(count, there.size()), there.size())) {
            lines.add("group " + id + " would be removed");
        }
        if (!lines.isEmpty()) {
            lines.add(Copying.estimate(bytes));
        }
        return lines;
    }

    private List<SlotSpread.Move> moves(ClusterMap map, int count) throws IOException, InterruptedException {
        SortedMap<Integer, BitSet> held = orders.held(map);
        while (held.size() < count) {
            held.put(held.lastKey() + 1, new BitSet());
        }
        if (held.values().stream().mapToInt(BitSet::cardinality).sum() != Slots.COUNT) {
            throw new UserError("a slot migration is in progress: wait until it has finished, or stop it with 'balsa"
                    + " cluster cancel'");
        }
        return SlotSpread.of(held, held.keySet().stream().limit(count).toList());
    }

    /**
     * Waits until the cluster has {@code count} groups.
     *
     * @param progress receives a line whenever the state changes
     * @return false on timeout
     */
    public boolean await(int count, long untilNanos, Consumer<String> progress)
            throws IOException, InterruptedException {
        String told = "";
        while (System.nanoTime() - untilNanos < 0) {
            ClusterReport report = reports.get();
            int groups = report.map().groups().size();
            try {
                // The status of a node may be older than the request.
                if (metadata.spec().desired() == 0) {
                    return isThere(count);
                }
                String now = many(groups) + ", " + orders.left(report.map()) + " slots remaining";
                if (!now.equals(told)) {
                    told = now;
                    progress.accept(now);
                }
            } catch (GroupLeader.NoAnswer e) {
                // Retry: a new leader will be elected shortly.
                continue;
            }
            Thread.sleep(LOOK_MILLIS);
        }
        return false;
    }

    private boolean isThere(int count) throws InterruptedException {
        // The map is updated shortly after the spec.
        for (int i = 0; i < MAP_LOOKS; i++) {
            if (reports.get().map().groups().size() == count) {
                return true;
            }
            Thread.sleep(LOOK_MILLIS);
        }
        throw new UserError("resharding was abandoned, and the cluster has " + many(reports.get().map().groups().size())
                + ": see the log of the leader of group 0 for the reason");
    }
}
