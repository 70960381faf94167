package dev.balsa.node.cli.remote;

import dev.balsa.node.client.ClusterReport;
import dev.balsa.node.client.ConnectOptions;
import dev.balsa.node.client.GroupLeader;
import dev.balsa.node.client.MetadataClient;
import dev.balsa.node.cluster.SlotSpread;
import dev.balsa.node.cluster.SpecChange;
import dev.balsa.node.state.metadata.PlacementPolicy;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.slot.Slots;
import dev.balsa.proxy.config.UserError;
import java.io.IOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.SortedMap;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Requests a number of groups, and follows the progress of the controller that carries the request out. Used by one
 * thread.
 */
public final class GroupCount {
    private static final int MAX = 1024;
    /** Each costs threads, and a part of a core. */
    private static final int REPLICAS_OF_A_NODE_MAX = 64;
    private static final int LOOK_MILLIS = 500;
    private static final int MAP_LOOKS = 10;
    private static final String DESIRED = "groups-wished";

    private final Supplier<ClusterReport> reports;
    private final SlotRequests orders;
    private final MetadataClient metadata;

    public GroupCount(Supplier<ClusterReport> reports, ConnectOptions access) {
        this.reports = reports;
        this.orders = new SlotRequests(reports, access);
        this.metadata = new MetadataClient(reports, access);
    }

    /** Stores the request. Returns false if the cluster has so many groups. */
    public boolean setDesired(int count) throws IOException, InterruptedException {
        requirePossible(count);
        if (desired(reports.get()) == count) {
            // It is on its way already, and nobody need be up for that.
            return true;
        }
        ClusterReport report = able();
        if (report.map().groups().size() == count && desired(report) == 0 && moves(report.map(), count).isEmpty()) {
            return false;
        }
        var _ = metadata.apply(new SpecChange.SetGroupCount(count), false);
        return true;
    }

    /** What {@link #cancel} would end, in a sentence; none: nothing. */
    public List<String> underWay() {
        int desired = desired(reports.get());
        return desired == 0 ? List.of() : List.of("the change to " + many(desired) + " would end where it is");
    }

    /** Has the groups stay as they are. */
    public void cancel() throws IOException, InterruptedException {
        if (desired(reports.get()) != 0) {
            var _ = metadata.apply(new SpecChange.CancelResharding(), false);
        }
    }

    /** @throws UserError if the number of groups is changing: then slots go where that needs them */
    public void requireCalm() {
        int desired = desired(reports.get());
        if (desired != 0) {
            throw new UserError("the cluster is on its way to " + many(desired)
                    + ", and its slots with it: wait for the"
                    + " end, or end it with 'balsa cluster cancel'");
        }
    }

    private void requirePossible(int count) {
        if (count < 1 || count > MAX) {
            throw new UserError("a cluster has 1 to " + MAX + " groups, not " + count);
        }
        ClusterReport report = reports.get();
        requireCapacity(count, report.map().nodes().size(), ReplicaCount.desired(report));
    }

    /** @throws UserError if a node would have too many replicas */
    static void requireCapacity(int groups, int nodes, PlacementPolicy.Spread spread) {
        boolean all = spread.isAll() || !spread.whole().isEmpty();
        int each = all ? groups : Math.ceilDiv(groups * Math.min(nodes, spread.replicas()), nodes);
        if (each > REPLICAS_OF_A_NODE_MAX) {
            throw new UserError("a node would have replicas of " + each + " groups, and " + REPLICAS_OF_A_NODE_MAX
                    + " are the most. It takes fewer groups, or more nodes than replicas: balsa cluster replicas 3");
        }
    }

    /** Any node may have to found new groups, and each has to know when some end. */
    private ClusterReport able() {
        ClusterReport report = reports.get();
        for (ClusterReport.Answer answer : report.answers()) {
            String node = report.map().name(answer.node().id());
            if (answer.report() == null) {
                throw new UserError(node + " does not answer, and every node takes part when groups come and go: start"
                        + " it, or take it out with 'balsa cluster remove'");
            }
            if (!answer.report().has(DESIRED)) {
                throw new UserError(node + " runs an older version, which cannot follow when groups come and go:"
                        + " upgrade it first");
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

    private static List<Integer> ids(ClusterMap map) {
        return map.groups().stream().map(ClusterMap.Group::id).toList();
    }

    private static String many(int groups) {
        return groups == 1 ? "one group" : groups + " groups";
    }

    // -- what it means ----------------------------------------------------------------------------------------------

    /** Describes what the request would do, in one sentence for each step. */
    public List<String> plan(int count) throws IOException, InterruptedException {
        requirePossible(count);
        ClusterReport report = able();
        List<Integer> there = ids(report.map());
        List<String> lines = new ArrayList<>();
        if (there.size() < count) {
            lines.add(many(count - there.size()) + " more would be founded");
        }
        long bytes = 0;
        for (SlotSpread.Move move : moves(report.map(), count)) {
            bytes += Copying.ofSlots(report, move.source(), move.slots());
            String target = there.contains(move.target()) ? "group " + move.target() : "a new group";
            lines.add("group " + move.source() + " would send " + move.slots().cardinality() + " slots to " + target
                    + ": " + Slots.text(move.slots()));
        }
        for (int id : there.subList(Math.min(count, there.size()), there.size())) {
            lines.add("group " + id + " would end");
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
            throw new UserError("slots are moving now: wait for the end, or end it with 'balsa cluster cancel'");
        }
        return SlotSpread.of(held, held.keySet().stream().limit(count).toList());
    }

    /**
     * Waits until there are so many groups.
     *
     * @param progress hears what has changed
     * @return whether it came to that in time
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
                String now = many(groups) + ", " + orders.left(report.map()) + " slots are on their way";
                if (!now.equals(told)) {
                    told = now;
                    progress.accept(now);
                }
            } catch (GroupLeader.NoAnswer e) {
                // Somebody else will lead in a moment.
                continue;
            }
            Thread.sleep(LOOK_MILLIS);
        }
        return false;
    }

    private boolean isThere(int count) throws InterruptedException {
        // The map is told a moment later.
        for (int i = 0; i < MAP_LOOKS; i++) {
            if (reports.get().map().groups().size() == count) {
                return true;
            }
            Thread.sleep(LOOK_MILLIS);
        }
        throw new UserError("it was given up, and there are " + many(reports.get().map().groups().size())
                + ": the log of the node that leads group 0 says why");
    }
}
