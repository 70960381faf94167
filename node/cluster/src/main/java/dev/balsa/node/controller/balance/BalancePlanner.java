package dev.balsa.node.controller.balance;

import dev.balsa.node.state.metadata.PlacementPolicy;
import dev.balsa.proto.cluster.ClusterMap;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Chooses a change that would balance the load and memory of a cluster. The result depends only on its inputs. */
final class BalancePlanner {
    /**
     * A host whose leader load exceeds the mean by this factor gives up a group, unless the mean is below
     * WORTH_A_LEADER.
     */
    private static final double LEADS_MORE = 1.2;

    private static final double WORTH_A_LEADER = 0.2;
    /**
     * The memory difference, as a fraction of the mean, that triggers a swap. Differences below WORTH_A_COPY_BYTES are
     * ignored.
     */
    private static final double KEEPS_MORE = 0.15;

    private static final long WORTH_A_COPY_BYTES = 64L << 20;
    /** A group gives up slots if it uses this share of a core and twice the mean of the other groups. */
    private static final double BUSY = 0.7;
    /** The minimum gain of a change, as a fraction of the imbalance. */
    private static final double GAIN_MIN = 0.1;

    private final ClusterMap map;
    private final PlacementPolicy policy;
    private final Map<Integer, Load> loads;
    private final Map<String, String> zones;
    private final Map<String, String> hosts = new HashMap<>();

    /**
     * @param loads the loads of all groups
     * @param zones the zones of all nodes
     */
    BalancePlanner(ClusterMap map, PlacementPolicy policy, Map<Integer, Load> loads, Map<String, String> zones) {
        this.map = map;
        this.policy = policy;
        this.loads = loads;
        this.zones = zones;
        map.nodes().forEach(node -> hosts.put(node.id(), node.host()));
    }

    /** Returns the cheapest remedy that helps. */
    Remedy remedy() {
        Remedy remedy = leaders();
        remedy = remedy == null ? replicas() : remedy;
        return remedy == null ? slots() : remedy;
    }

    private Load load(ClusterMap.Group group) {
        return Objects.requireNonNull(loads.get(group.id()));
    }

    private String host(String node) {
        return hosts.getOrDefault(node, node);
    }

    private static String percent(double share) {
        return Math.round(share * 100) + " %";
    }

    private static <T extends Comparable<T>> String most(Map<String, T> of) {
        return Collections.max(of.entrySet(), Map.Entry.comparingByValue()).getKey();
    }

    /** Balances leaders by host, because nodes on one host share its processors. */
    private @Nullable Remedy leaders() {
        Map<String, Double> busy = new TreeMap<>();
        map.nodes().stream()
                .filter(node -> !policy.drained().contains(node.id()))
                .forEach(node -> busy.put(node.host(), 0.0));
        loads.values().forEach(load -> busy.merge(host(load.leader()), load.busy(), Double::sum));
        double mean = busy.values().stream().mapToDouble(one -> one).average().orElse(0);
        String busiest = most(busy);
        double most = busy.getOrDefault(busiest, 0.0);
        if (mean < WORTH_A_LEADER || most <= mean * LEADS_MORE) {
            return null;
        }
        Remedy best = null;
        double gainMax = (most - mean) * GAIN_MIN;
        for (ClusterMap.Group group : map.groups()) {
            Load load = load(group);
            boolean free =
                    host(load.leader()).equals(busiest) && !policy.leaders().containsKey(group.id());
            for (String node : free ? group.members() : List.<String>of()) {
                double gain = Math.min(load.busy(), most - busy.getOrDefault(host(node), most) - load.busy());
                if (gain > gainMax && !policy.drained().contains(node)) {
                    gainMax = gain;
                    best = new Remedy.Lead(
                            "the groups led by " + busiest + " use " + percent(most) + " of a core, the mean is "
                                    + percent(mean),
                            group.id(),
                            node);
                }
            }
        }
        return best;
    }

    /** Each node keeps its number of replicas, and each group its number of zones. */
    private @Nullable Remedy replicas() {
        Map<String, Long> bytes = new TreeMap<>();
        map.nodes().forEach(node -> bytes.put(node.id(), 0L));
        for (ClusterMap.Group group : map.groups()) {
            group.members().forEach(node -> bytes.merge(node, load(group).bytes(), Long::sum));
        }
        bytes.remove(policy.spread().whole());
        if (policy.spread().isAll() || bytes.isEmpty()) {
            return null;
        }
        String full = most(bytes);
        String other =
                Collections.min(bytes.entrySet(), Map.Entry.comparingByValue()).getKey();
        long difference = bytes.getOrDefault(full, 0L) - bytes.getOrDefault(other, 0L);
        double mean = bytes.values().stream().mapToLong(one -> one).average().orElse(0);
        if (difference < WORTH_A_COPY_BYTES || difference <= mean * KEEPS_MORE) {
            return null;
        }
        Remedy best = null;
        double gainMax = difference * GAIN_MIN;
        List<ClusterMap.Group> smaller = movable(other, full);
        for (ClusterMap.Group large : movable(full, other)) {
            for (ClusterMap.Group small : smaller) {
                long moved = load(large).bytes() - load(small).bytes();
                long gain = difference - Math.abs(difference - 2 * moved);
                if (gain > gainMax) {
                    gainMax = (double) gain;
                    best = new Remedy.Swap(
                            "one node stores " + (difference >> 20) + " MB more than another",
                            full,
                            large.id(),
                            other,
                            small.id());
                }
            }
        }
        return best;
    }

    private List<ClusterMap.Group> movable(String from, String to) {
        return map.groups().stream()
                .filter(group -> group.members().contains(from)
                        && !group.members().contains(to)
                        && !from.equals(policy.leaders().get(group.id()))
                        && zones(exchanged(group, from, to)) >= zones(group))
                .toList();
    }

    private long zones(ClusterMap.Group group) {
        return group.members().stream().map(zones::get).distinct().count();
    }

    /** Returns the group with one member replaced by another. */
    static ClusterMap.Group exchanged(ClusterMap.Group group, String from, String to) {
        return new ClusterMap.Group(
                group.id(),
                group.slots(),
                group.members().stream()
                        .map(node -> node.equals(from) ? to : node)
                        .toList());
    }

    private Remedy slots() {
        Comparator<ClusterMap.Group> byLoad =
                Comparator.comparingDouble(group -> load(group).busy());
        ClusterMap.Group hot = Collections.max(map.groups(), byLoad);
        double most = load(hot).busy();
        if (most < BUSY) {
            return new Remedy.None("nothing to do: leaders, replicas and slots are balanced");
        }
        String why = "group " + hot.id() + " uses " + percent(most) + " of a core";
        // The metadata group is on all nodes, so it receives slots only if the other groups are on all nodes too.
        List<ClusterMap.Group> others = map.groups().stream()
                .filter(group -> !group.equals(hot)
                        && (group.id() != 0 || policy.spread().isAll()))
                .toList();
        if (most
                < 2
                        * others.stream()
                                .mapToDouble(group -> load(group).busy())
                                .average()
                                .orElse(most)) {
            return new Remedy.None(why + ", and no other group is much less busy. More groups can use more cores: balsa"
                    + " cluster groups " + (map.groups().size() + 1));
        }
        ClusterMap.Group cold = Collections.min(others, byLoad);
        return new Remedy.Shed(why, hot.id(), cold.id(), (most - load(cold).busy()) / 2 / most);
    }
}
