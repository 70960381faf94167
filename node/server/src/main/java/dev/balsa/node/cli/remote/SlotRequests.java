package dev.balsa.node.cli.remote;

import dev.balsa.node.client.ClusterReport;
import dev.balsa.node.client.ConnectOptions;
import dev.balsa.node.client.GroupLeader;
import dev.balsa.node.cluster.SlotReport;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.internal.InternalCommand;
import dev.balsa.proto.resp.RespReply;
import dev.balsa.proto.slot.Slots;
import java.io.IOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Requests slot migrations. Each group exports those of the slots that it owns, also across a change of leader.
 * Used by one thread.
 *
 * @param reports supplies a fresh report, to find the current leaders
 */
public record SlotRequests(Supplier<ClusterReport> reports, ConnectOptions access) {
    private static final int LOOK_MILLIS = 500;

    /** Returns all groups except the target. */
    private static List<ClusterMap.Group> sources(ClusterMap map, int target) {
        ClusterMap.Group _ = LeaderPreference.group(map, target);
        return map.groups().stream().filter(group -> group.id() != target).toList();
    }

    /** Describes what a request would do, in one sentence for each group that owns some of the slots. */
    public List<String> plan(BitSet slots, int target) throws IOException, InterruptedException {
        List<String> lines = new ArrayList<>();
        ClusterReport report = reports.get();
        long bytes = 0;
        for (ClusterMap.Group group : sources(report.map(), target)) {
            BitSet held = state(group).held();
            held.and(slots);
            if (!held.isEmpty()) {
                lines.add("group " + group.id() + " would send " + held.cardinality() + " slots to group " + target
                        + ": " + Slots.text(held));
                bytes += Copying.ofSlots(report, group.id(), held);
            }
        }
        if (!lines.isEmpty()) {
            lines.add(Copying.estimate(bytes));
        }
        return lines;
    }

    /** Describes what {@link #cancel} would stop, in one sentence for each request. */
    public List<String> underWay() throws IOException, InterruptedException {
        List<String> lines = new ArrayList<>();
        for (ClusterMap.Group group : reports.get().map().groups()) {
            state(group).requests().forEach((target, slots) -> lines.add("group " + group.id() + " would keep "
                    + slots.cardinality() + " slots that are scheduled to move to group " + target + ": "
                    + Slots.text(slots)));
        }
        return lines;
    }

    /** Submits the request, and returns the number of slots to be moved. */
    public int give(BitSet slots, int target) throws IOException, InterruptedException {
        int ordered = 0;
        for (ClusterMap.Group group : sources(reports.get().map(), target)) {
            RespReply reply = ask(group, "ORDER", Slots.text(group.slotSet()), Integer.toString(target),
                    Slots.text(slots));
            ordered += reply instanceof RespReply.Int(long count) ? (int) count : 0;
        }
        return ordered;
    }

    /** Cancels all requests. A batch in progress completes normally. */
    public void cancel() throws IOException, InterruptedException {
        for (ClusterMap.Group group : reports.get().map().groups()) {
            ask(group, "CANCEL");
        }
    }

    /**
     * Waits until all migrations have finished and the map reflects them.
     *
     * @param progress receives the number of remaining slots whenever it changes
     * @return false on timeout
     */
    public boolean await(long untilNanos, Consumer<Integer> progress) throws IOException, InterruptedException {
        int told = -1;
        while (true) {
            ClusterMap map = reports.get().map();
            int left = 0;
            boolean mapped = true;
            for (ClusterMap.Group group : map.groups()) {
                SlotReport state = state(group);
                left += state.requested();
                mapped &= state.coming().isEmpty() && state.leaving().isEmpty() && state.held().equals(group.slotSet());
            }
            if (left == 0 && mapped) {
                return true;
            }
            if (left != told) {
                told = left;
                progress.accept(left);
            }
            if (System.nanoTime() - untilNanos > 0) {
                return false;
            }
            Thread.sleep(LOOK_MILLIS);
        }
    }

    /** Returns the slots that each group currently owns. */
    SortedMap<Integer, BitSet> held(ClusterMap map) throws IOException, InterruptedException {
        TreeMap<Integer, BitSet> held = new TreeMap<>();
        for (ClusterMap.Group group : map.groups()) {
            held.put(group.id(), state(group).held());
        }
        return held;
    }

    /** Returns the number of slots that remain to be moved. */
    int left(ClusterMap map) throws IOException, InterruptedException {
        int left = 0;
        for (ClusterMap.Group group : map.groups()) {
            left += state(group).requested();
        }
        return left;
    }

    private SlotReport state(ClusterMap.Group group) throws IOException, InterruptedException {
        return SlotReport.of(group, ask(group, "SHOW"));
    }

    private RespReply ask(ClusterMap.Group group, String... words) throws IOException, InterruptedException {
        return new GroupLeader(group.id(), reports, access).ask(InternalCommand.SLOTS.array(List.of(words)));
    }
}
