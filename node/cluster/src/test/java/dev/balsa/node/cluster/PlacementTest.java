package dev.balsa.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.node.state.metadata.PlacementPolicy;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.testkit.Seed;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

final class PlacementTest {
    private static final PlacementPolicy.Spread THREE = new PlacementPolicy.Spread(3, "");

    private static ClusterMap map(int nodes, int groups) {
        List<ClusterMap.Node> all = new ArrayList<>();
        for (int i = 0; i < nodes; i++) {
            all.add(new ClusterMap.Node("n" + i, "host" + i, 1, 2, 3));
        }
        List<String> members = all.stream().map(ClusterMap.Node::id).toList();
        List<ClusterMap.Group> rows = new ArrayList<>();
        for (int i = 0; i < groups; i++) {
            rows.add(new ClusterMap.Group(i, List.of(), members));
        }
        return new ClusterMap(1, all, rows);
    }

    private static ClusterMap place(ClusterMap map, PlacementPolicy.Spread desired, Map<String, String> zones) {
        return new ClusterMap(map.epoch(), map.nodes(), Placement.of(map, desired, zones));
    }

    private static Map<String, String> zones(ClusterMap map, String... reported) {
        Map<String, String> zones = new TreeMap<>();
        for (int i = 0; i < reported.length; i++) {
            zones.put("n" + i, reported[i]);
        }
        return Placement.zones(map, zones, _ -> true);
    }

    /** Returns the number of replicas on each node, excluding the metadata group. */
    private static Map<String, Integer> counts(ClusterMap map) {
        Map<String, Integer> counts = new TreeMap<>();
        map.nodes().forEach(node -> counts.put(node.id(), 0));
        map.groups().stream()
                .filter(group -> group.id() != 0)
                .forEach(group -> group.members().forEach(node -> counts.merge(node, 1, Integer::sum)));
        return counts;
    }

    @Test
    void each_node_has_as_many_replicas_and_the_first_group_is_everywhere() {
        ClusterMap placed = place(map(5, 6), THREE, zones(map(5, 6)));
        assertThat(placed.groups().getFirst().members()).hasSize(5);
        assertThat(placed.groups().subList(1, 6))
                .allMatch(group -> group.members().size() == 3);
        assertThat(counts(placed).values()).containsOnly(3);
        assertThat(place(placed, THREE, zones(placed))).isEqualTo(placed);
        assertThat(place(placed, PlacementPolicy.Spread.ALL, Map.of()).groups())
                .allMatch(group -> group.members().size() == 5);
    }

    @Test
    void members_of_a_group_are_in_as_many_zones_as_there_are() {
        ClusterMap map = map(6, 5);
        Map<String, String> zones = zones(map, "a", "a", "a", "b", "b", "c");
        for (ClusterMap.Group group : place(map, THREE, zones).groups()) {
            assertThat(group.members().stream().map(zones::get).distinct()).hasSize(3);
        }
    }

    @Test
    void a_new_node_gets_its_share_and_the_replicas_of_a_lost_node_are_reassigned() {
        ClusterMap placed = place(map(4, 9), THREE, zones(map(4, 9)));
        ClusterMap joined = Placement.joined(placed, new ClusterMap.Node("n4", "host4", 1, 2, 3), THREE);
        assertThat(counts(joined).get("n4")).isZero();
        ClusterMap balanced = place(joined, THREE, zones(joined));
        assertThat(counts(balanced).get("n4")).isEqualTo(4);
        assertThat(moved(joined, balanced)).isEqualTo(4);
        ClusterMap left = Placement.left(balanced, "n0", THREE, Map.of());
        assertThat(left.groups().subList(1, 9))
                .allMatch(group -> group.members().size() == 3);
        assertThat(moved(balanced, left)).isEqualTo(counts(balanced).get("n0"));
        ClusterMap replaced = Placement.replaced(balanced, "n0", "n4");
        assertThat(replaced.node("n0")).isNull();
    }

    @Test
    void no_node_gets_more_replicas_than_fit() {
        ClusterMap few = place(map(4, 3), THREE, zones(map(4, 3)));
        List<ClusterMap.Group> all = Placement.of(few, PlacementPolicy.Spread.ALL, Map.of());
        Map<String, Long> room = new TreeMap<>(Map.of("n0", 10L, "n1", 10L, "n2", 10L, "n3", 10L));
        assertThat(Placement.full(few.groups(), all, Map.of(0, 99L, 1, 10L, 2, 10L), room))
                .isEmpty();
        assertThat(Placement.full(few.groups(), all, Map.of(1, 11L, 2, 11L), room))
                .isNotEmpty();
        assertThat(Placement.full(few.groups(), few.groups(), Map.of(1, 11L), Map.of()))
                .isEmpty();
    }

    @Test
    void one_node_can_have_every_group_and_the_others_share_the_rest() {
        ClusterMap placed = place(map(5, 5), new PlacementPolicy.Spread(3, "n3"), zones(map(5, 5)));
        assertThat(Placement.missing(placed, "n3")).isEmpty();
        assertThat(Placement.missing(placed, "n0")).contains("host3:1");
        assertThat(counts(placed)).containsAllEntriesOf(Map.of("n0", 2, "n1", 2, "n2", 2, "n4", 2));
    }

    @Test
    void placement_always_converges_and_each_group_has_its_members() {
        Random random = new Random(Seed.of(PlacementTest.class));
        for (int round = 0; round < 2_000; round++) {
            ClusterMap map = map(1 + random.nextInt(9), 1 + random.nextInt(12));
            String[] reported = new String[map.nodes().size()];
            for (int i = 0; i < reported.length; i++) {
                reported[i] = "z" + random.nextInt(4);
            }
            Map<String, String> zones = zones(map, reported);
            PlacementPolicy.Spread desired = new PlacementPolicy.Spread(
                    1 + 2 * random.nextInt(3), random.nextBoolean() ? "" : "n" + random.nextInt(9));
            ClusterMap placed = place(map, desired, zones);
            zones.keySet().removeIf(node -> zones.size() > 1 && random.nextInt(4) == 0);
            ClusterMap again = place(placed, desired, zones);
            assertThat(place(again, desired, zones)).isEqualTo(again);
            for (ClusterMap.Group group :
                    again.groups().subList(1, again.groups().size())) {
                assertThat(new HashSet<>(group.members())).hasSize(Math.min(desired.replicas(), zones.size()));
                assertThat(zones.keySet()).containsAll(group.members());
            }
        }
    }

    /** Returns the number of replicas that have to be copied. */
    private static int moved(ClusterMap from, ClusterMap to) {
        int moved = 0;
        for (int i = 1; i < to.groups().size(); i++) {
            Set<String> coming = new HashSet<>(to.groups().get(i).members());
            from.groups().get(i).members().forEach(coming::remove);
            moved += coming.size();
        }
        return moved;
    }

    @Test
    void a_drained_member_takes_over_only_from_a_leader_that_could_not_leave_otherwise() {
        ClusterMap.Group group = new ClusterMap.Group(1, List.of(), List.of("a", "b"));
        PlacementPolicy one = PlacementPolicy.NONE.drain("a", true);
        PlacementPolicy both = one.drain("b", true);
        assertThat(PreferredLeaders.successors(group, "leaving", one)).containsExactly("b");
        assertThat(PreferredLeaders.successors(group, "leaving", both)).containsExactly("a", "b");
        assertThat(PreferredLeaders.successors(group, "a", both)).isEmpty();
    }
}
