package dev.balsa.chaos.simulation.watch;

import dev.balsa.chaos.simulation.runtime.SimulatedProcess;
import dev.balsa.proto.cluster.ClusterMap;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Tells which other nodes a node knows. One instance belongs to each process. */
public final class MembershipWatch {
    private @Nullable ClusterMap map;

    private MembershipWatch() {}

    /** {@code MembershipReconciler.step} begins. */
    public static void step(Object reconciler, ClusterMap map) {
        SimulatedProcess.current().local(MembershipWatch.class, MembershipWatch::new).map = map;
    }

    /** Returns whether a node has started, and has none of these cluster addresses in its map. */
    public static boolean knowsNoneOf(SimulatedProcess node, List<String> addresses) {
        ClusterMap map = node.local(MembershipWatch.class, MembershipWatch::new).map;
        return map != null
                && map.nodes().stream().map(ClusterMap.Node::clusterAddress).noneMatch(addresses::contains);
    }
}
