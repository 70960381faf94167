package dev.balsa.node.cluster;

import dev.balsa.node.state.metadata.PlacementPolicy;
import dev.balsa.proto.cluster.ClusterMap;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * Computes the replica placement when not every node has every group. Replicas are spread evenly over the nodes and
 * over as many zones as possible, with the fewest changes. The metadata group is on every node, because all nodes need
 * its state. The result depends only on the arguments; an instance is used by one thread.
 */
public final class Placement {
    private final TreeMap<String, String> zones;
    private final TreeMap<String, Integer> counts = new TreeMap<>();
    private final String whole;
    private final int allZones;

    private Placement(Map<String, String> zones, String whole) {
        this.zones = new TreeMap<>(zones);
        this.whole = whole;
        this.allZones = zones(this.zones.keySet());
        this.zones.keySet().forEach(node -> counts.put(node, 0));
    }

    /**
     * Returns the groups with their desired members, which equal those of the map if no change is needed.
     *
     * @param zones the zone (failure domain) of each node that may hold replicas, by node ID
     */
    public static List<ClusterMap.Group> of(ClusterMap map, PlacementPolicy.Spread desired, Map<String, String> zones) {
        List<String> all = map.nodes().stream().map(ClusterMap.Node::id).toList();
        if (desired.isAll()) {
            return map.groups().stream().map(group -> with(group, all)).toList();
        }
        return new Placement(zones, zones.containsKey(desired.whole()) ? desired.whole() : "")
                .place(map.groups(), all, Math.min(desired.replicas(), zones.size()));
    }

    /** Returns the initial members for each of {@code count} new groups. */
    public static List<List<String>> initialMembers(
            ClusterMap map, int count, PlacementPolicy.Spread desired, Map<String, String> zones) {
        List<ClusterMap.Group> rows = new ArrayList<>(map.groups());
        int first = rows.stream().mapToInt(ClusterMap.Group::id).max().orElse(0) + 1;
        IntStream.range(first, first + count).forEach(id -> rows.add(new ClusterMap.Group(id, List.of(), List.of())));
        return of(map.withGroups(rows), desired, zones).stream()
                .skip(map.groups().size())
                .map(ClusterMap.Group::members)
                .toList();
    }

    /** Returns each node's zone. A node without a known zone uses its host as the zone. */
    public static Map<String, String> zones(ClusterMap map, Map<String, String> reported) {
        return zones(map, reported, _ -> true);
    }

    /** Returns the zones of only those nodes that may hold replicas. */
    public static Map<String, String> zones(ClusterMap map, Map<String, String> reported, Predicate<String> may) {
        Map<String, String> zones = new TreeMap<>();
        for (ClusterMap.Node node : map.nodes()) {
            if (may.test(node.id())) {
                String zone = reported.getOrDefault(node.id(), "");
                zones.put(node.id(), zone.isEmpty() ? "host " + node.host() : zone);
            }
        }
        return zones;
    }

    private static ClusterMap.Group with(ClusterMap.Group group, List<String> members) {
        // The order of the members is irrelevant.
        return new HashSet<>(group.members()).equals(new HashSet<>(members))
                ? group
                : new ClusterMap.Group(group.id(), group.slots(), members);
    }

    private List<ClusterMap.Group> place(List<ClusterMap.Group> groups, List<String> all, int replicas) {
        List<List<String>> rows = new ArrayList<>();
        for (ClusterMap.Group group : groups) {
            List<String> members = new ArrayList<>(group.members());
            members.retainAll(zones.keySet());
            if (group.id() != 0) {
                rows.add(members);
                members.forEach(node -> counts.merge(node, 1, Integer::sum));
            }
        }
        for (List<String> row : rows) {
            if (!whole.isEmpty() && !row.contains(whole)) {
                add(row, whole);
            }
            while (row.size() > replicas) {
                remove(row, leaving(row));
            }
            while (row.size() < replicas) {
                add(row, coming(row));
            }
        }
        rows.forEach(this::widen);
        while (rows.stream().anyMatch(this::level)) {
            // Each iteration moves one replica to a node that has fewer.
        }
        List<ClusterMap.Group> placed = new ArrayList<>();
        for (ClusterMap.Group group : groups) {
            placed.add(with(group, group.id() == 0 ? all : rows.removeFirst()));
        }
        return placed;
    }

    private void add(List<String> row, String node) {
        row.add(node);
        counts.merge(node, 1, Integer::sum);
    }

    private void remove(List<String> row, String node) {
        row.remove(node);
        counts.merge(node, -1, Integer::sum);
    }

    private int count(String node) {
        return counts.getOrDefault(node, 0);
    }

    private int zones(Collection<String> nodes) {
        return (int) nodes.stream().map(zones::get).distinct().count();
    }

    private int zonesAfter(List<String> row, String leaving, String coming) {
        List<String> after = new ArrayList<>(row);
        after.remove(leaving);
        after.add(coming);
        after.remove("");
        return zones(after);
    }

    /** Picks the member to remove: preferably one whose zone stays covered, then the one with the most replicas. */
    private String leaving(List<String> row) {
        return row.stream()
                .filter(node -> !node.equals(whole))
                .max(Comparator.comparingInt((String node) -> zonesAfter(row, node, ""))
                        .thenComparingInt(this::count)
                        .thenComparing(node -> node))
                .orElseThrow();
    }

    private String coming(List<String> row) {
        return zones.keySet().stream()
                .filter(node -> !row.contains(node))
                .max(Comparator.comparingInt((String node) -> zonesAfter(row, "", node))
                        .thenComparingInt(node -> -count(node))
                        .thenComparing(Comparator.<String>reverseOrder()))
                .orElseThrow();
    }

    /** Spreads a group over more zones, if there are zones that it does not cover. */
    private void widen(List<String> row) {
        while (zones(row) < Math.min(row.size(), allZones)) {
            String coming = coming(row);
            String leaving = row.stream()
                    .filter(node -> !node.equals(whole))
                    .max(Comparator.comparingInt((String node) -> zonesAfter(row, node, coming))
                            .thenComparingInt(this::count))
                    .orElse("");
            if (leaving.isEmpty() || zonesAfter(row, leaving, coming) <= zones(row)) {
                return;
            }
            remove(row, leaving);
            add(row, coming);
        }
    }

    /**
     * Moves a replica to a node with at least two fewer. Returns false if there is none or the move would lose a zone.
     */
    private boolean level(List<String> row) {
        for (String leaving : List.copyOf(row)) {
            for (String coming : zones.keySet()) {
                boolean helps = !row.contains(coming) && !leaving.equals(whole) && count(leaving) - count(coming) > 1;
                if (helps && zonesAfter(row, leaving, coming) >= zones(row)) {
                    remove(row, leaving);
                    add(row, coming);
                    return true;
                }
            }
        }
        return false;
    }

    /**
     * Returns the first node that lacks the memory for its new replicas, or an empty string.
     *
     * @param bytes the size of each group
     * @param room the free bytes of each node; a node that is not listed has none
     */
    public static String full(
            List<ClusterMap.Group> before,
            List<ClusterMap.Group> after,
            Map<Integer, Long> bytes,
            Map<String, Long> room) {
        TreeMap<String, Long> needed = new TreeMap<>();
        for (int i = 0; i < after.size(); i++) {
            List<String> coming = new ArrayList<>(after.get(i).members());
            coming.removeAll(before.get(i).members());
            long size = bytes.getOrDefault(after.get(i).id(), 0L);
            coming.forEach(node -> needed.merge(node, size, Long::sum));
        }
        return needed.entrySet().stream()
                .filter(node -> node.getValue() > room.getOrDefault(node.getKey(), 0L))
                .map(Map.Entry::getKey)
                .findFirst()
                .orElse("");
    }

    // -- membership changes -----------------------------------------------------------------------------------------

    /** Returns the map with a new node, which joins all groups or only those that rebalancing assigns to it later. */
    public static ClusterMap joined(ClusterMap map, ClusterMap.Node node, PlacementPolicy.Spread desired) {
        ClusterMap all = map.with(node);
        if (desired.isAll() || map.node(node.id()) != null) {
            return all;
        }
        return all.withGroups(all.groups().stream()
                .map(group ->
                        group.id() == 0 ? group : map.groups().get(all.groups().indexOf(group)))
                .toList());
    }

    /** Returns the map without a node, whose replicas are reassigned to other nodes. */
    public static ClusterMap left(
            ClusterMap map, String node, PlacementPolicy.Spread desired, Map<String, String> reported) {
        ClusterMap left = map.without(node);
        return left.withGroups(of(left, desired, zones(left, reported, _ -> true)));
    }

    /** Returns the map in which one node has replaced another. */
    public static ClusterMap replaced(ClusterMap map, String leaving, String coming) {
        List<ClusterMap.Group> rows = new ArrayList<>();
        for (ClusterMap.Group group : map.groups()) {
            List<String> members = new ArrayList<>(group.members());
            if (members.remove(leaving) && !members.contains(coming)) {
                members.add(coming);
            }
            rows.add(new ClusterMap.Group(group.id(), group.slots(), members));
        }
        return map.without(leaving).withGroups(rows);
    }

    // -- full replicas ----------------------------------------------------------------------------------------------

    /** Returns why a node cannot supply a copy of all keys, with the remedy; empty if it has every group. */
    public static String missing(ClusterMap map, String node) {
        long has = map.groups().stream()
                .filter(group -> group.members().contains(node))
                .count();
        if (has == map.groups().size()) {
            return "";
        }
        String elsewhere = map.nodes().stream()
                .filter(each -> map.hasAllGroups(each.id()))
                .findFirst()
                .map(each -> "Use " + each.host() + ":" + (each.port() == 0 ? each.clusterPort() : each.port())
                        + ", which has all groups")
                .orElse("Make one node a full replica: balsa cluster replicas N --full-replica NODE");
        return "this node has only " + has + " of " + map.groups().size() + " groups and therefore not all keys. "
                + elsewhere;
    }
}
