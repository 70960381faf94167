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
 * Which nodes have a replica of which group, where not all have every one: as many each as the others, in as many zones
 * as there are, and with as few changes as that needs. The first group is everywhere, for it keeps what all must know.
 * A function of what it is given; used by one thread.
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
     * The groups as they are to be; those of the map if they are so.
     *
     * @param zones of the nodes that may have replicas, by their ids: what fails together is in one
     */
    public static List<ClusterMap.Group> of(ClusterMap map, PlacementPolicy.Spread desired, Map<String, String> zones) {
        List<String> all = map.nodes().stream().map(ClusterMap.Node::id).toList();
        if (desired.isAll()) {
            return map.groups().stream().map(group -> with(group, all)).toList();
        }
        return new Placement(zones, zones.containsKey(desired.whole()) ? desired.whole() : "")
                .place(map.groups(), all, Math.min(desired.replicas(), zones.size()));
    }

    /** Who is to found each of so many more groups. */
    public static List<List<String>> initialMembers(ClusterMap map, int count, PlacementPolicy.Spread desired,
            Map<String, String> zones) {
        List<ClusterMap.Group> rows = new ArrayList<>(map.groups());
        int first = rows.stream().mapToInt(ClusterMap.Group::id).max().orElse(0) + 1;
        IntStream.range(first, first + count).forEach(id -> rows.add(new ClusterMap.Group(id, List.of(), List.of())));
        return of(new ClusterMap(map.epoch(), map.nodes(), rows), desired, zones).stream()
                .skip(map.groups().size()).map(ClusterMap.Group::members).toList();
    }

    /** Each node's zone; where nothing is known its host is one. */
    public static Map<String, String> zones(ClusterMap map, Map<String, String> told) {
        return zones(map, told, _ -> true);
    }

    /** The same, of the nodes that may have replicas. */
    public static Map<String, String> zones(ClusterMap map, Map<String, String> told, Predicate<String> may) {
        Map<String, String> zones = new TreeMap<>();
        for (ClusterMap.Node node : map.nodes()) {
            if (may.test(node.id())) {
                String zone = told.getOrDefault(node.id(), "");
                zones.put(node.id(), zone.isEmpty() ? "host " + node.host() : zone);
            }
        }
        return zones;
    }

    private static ClusterMap.Group with(ClusterMap.Group group, List<String> members) {
        // Another order is no other group.
        return new HashSet<>(group.members()).equals(new HashSet<>(members)) ? group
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
            // One replica has gone to a node that had fewer.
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

    /** Whom the row misses least: its zone is there without it, and it has most to do. */
    private String leaving(List<String> row) {
        return row.stream().filter(node -> !node.equals(whole))
                .max(Comparator.comparingInt((String node) -> zonesAfter(row, node, ""))
                        .thenComparingInt(this::count).thenComparing(node -> node))
                .orElseThrow();
    }

    private String coming(List<String> row) {
        return zones.keySet().stream().filter(node -> !row.contains(node))
                .max(Comparator.comparingInt((String node) -> zonesAfter(row, "", node))
                        .thenComparingInt(node -> -count(node)).thenComparing(Comparator.<String>reverseOrder()))
                .orElseThrow();
    }

    /** Brings a group into more zones, if there are some that it is not in. */
    private void widen(List<String> row) {
        while (zones(row) < Math.min(row.size(), allZones)) {
            String coming = coming(row);
            String leaving = row.stream().filter(node -> !node.equals(whole))
                    .max(Comparator.comparingInt((String node) -> zonesAfter(row, node, coming))
                            .thenComparingInt(this::count)).orElse("");
            if (leaving.isEmpty() || zonesAfter(row, leaving, coming) <= zones(row)) {
                return;
            }
            remove(row, leaving);
            add(row, coming);
        }
    }

    /** Moves a replica from a node to one that has fewer by two at least; false: there is none, or it costs a zone. */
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
     * The first node that has no room for what it would get; empty: there is none.
     *
     * @param bytes that each group takes
     * @param room bytes that each node has left; one that does not stand here has none
     */
    public static String full(List<ClusterMap.Group> before, List<ClusterMap.Group> after, Map<Integer, Long> bytes,
            Map<String, Long> room) {
        TreeMap<String, Long> needed = new TreeMap<>();
        for (int i = 0; i < after.size(); i++) {
            List<String> coming = new ArrayList<>(after.get(i).members());
            coming.removeAll(before.get(i).members());
            long size = bytes.getOrDefault(after.get(i).id(), 0L);
            coming.forEach(node -> needed.merge(node, size, Long::sum));
        }
        return needed.entrySet().stream().filter(node -> node.getValue() > room.getOrDefault(node.getKey(), 0L))
                .map(Map.Entry::getKey).findFirst().orElse("");
    }

    // -- nodes that come and go -------------------------------------------------------------------------------------

    /** The map with one node more: a member of all groups, or of those that the balance will give it. */
    public static ClusterMap joined(ClusterMap map, ClusterMap.Node node, PlacementPolicy.Spread desired) {
        ClusterMap all = map.with(node);
        if (desired.isAll() || map.node(node.id()) != null) {
            return all;
        }
        return new ClusterMap(map.epoch(), all.nodes(), all.groups().stream()
                .map(group -> group.id() == 0 ? group : map.groups().get(all.groups().indexOf(group))).toList());
    }

    /** The map without a node; others have replicas of its groups. */
    public static ClusterMap left(ClusterMap map, String node, PlacementPolicy.Spread desired, Map<String,
            String> told) {
        ClusterMap left = map.without(node);
        return new ClusterMap(map.epoch(), left.nodes(), of(left, desired, zones(left, told, _ -> true)));
    }

    /** The map where a node has the place of another. */
    public static ClusterMap replaced(ClusterMap map, String leaving, String coming) {
        List<ClusterMap.Group> rows = new ArrayList<>();
        for (ClusterMap.Group group : map.groups()) {
            List<String> members = new ArrayList<>(group.members());
            if (members.remove(leaving) && !members.contains(coming)) {
                members.add(coming);
            }
            rows.add(new ClusterMap.Group(group.id(), group.slots(), members));
        }
        return new ClusterMap(map.epoch(), map.without(leaving).nodes(), rows);
    }

    // -- who has everything -----------------------------------------------------------------------------------------

    /** Why a node cannot give a copy of all keys, with the way out; empty: it has every group. */
    public static String missing(ClusterMap map, String node) {
        long has = map.groups().stream().filter(group -> group.members().contains(node)).count();
        if (has == map.groups().size()) {
            return "";
        }
        String elsewhere = map.nodes().stream().filter(each -> hasAll(map, each.id())).findFirst()
                .map(each -> "Ask " + each.host() + ":" + (each.port() == 0 ? each.clusterPort() : each.port())
                        + ", which has all")
                .orElse("Have a node keep all: balsa cluster replicas N --full-replica NODE");
        return "this node has " + has + " of " + map.groups().size() + " groups, and so not all keys. " + elsewhere;
    }

    /** Whether a node has a replica of each group. */
    public static boolean hasAll(ClusterMap map, String node) {
        return map.groups().stream().allMatch(group -> group.members().contains(node));
    }
}
