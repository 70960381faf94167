package dev.balsa.chaos.simulation.watch;

import dev.balsa.chaos.simulation.runtime.SimulatedProcess;
import dev.balsa.proto.cluster.ClusterMap;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Tells which nodes a proxy knows. One instance belongs to each process. */
public final class ProxyWatch {
    private @Nullable Object topology;

    private ProxyWatch() {}

    /** {@code Topology.refresh} begins. */
    public static void refresh(Object topology) {
        SimulatedProcess.current().local(ProxyWatch.class, ProxyWatch::new).topology = topology;
    }

    /** Returns whether a proxy looks for the cluster, and has none of these addresses in its map or its seeds. */
    public static boolean knowsNoneOf(SimulatedProcess proxy, List<String> addresses) {
        Object topology = proxy.local(ProxyWatch.class, ProxyWatch::new).topology;
        return topology != null
                && addresses.stream().noneMatch(((List<?>) Fields.read(topology, "seeds"))::contains)
                && ((ClusterMap) Fields.read(topology, "known", "map"))
                        .nodes().stream().map(ClusterMap.Node::clusterAddress).noneMatch(addresses::contains);
    }
}
