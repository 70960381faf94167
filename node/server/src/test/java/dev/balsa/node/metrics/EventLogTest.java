package dev.balsa.node.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.node.state.metadata.PlacementPolicy;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.slot.SlotRange;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class EventLogTest {
    private static final List<String> ALL = List.of("a", "b", "c");
    private static final ClusterMap MAP = new ClusterMap(
            1,
            ALL.stream().map(EventLogTest::node).toList(),
            List.of(
                    new ClusterMap.Group(0, List.of(new SlotRange(0, 8191)), ALL),
                    new ClusterMap.Group(1, List.of(new SlotRange(8192, 16_383)), ALL)));
    private static final PlacementPolicy NONE = PlacementPolicy.NONE;

    private static ClusterMap.Node node(String id) {
        return new ClusterMap.Node(id, "db-" + id, 6379, 6479, 16_379);
    }

    private static ClusterConfiguration of(ClusterMap map, PlacementPolicy policy) {
        return new ClusterConfiguration(map, policy, 0, 2, new TreeMap<>(Map.of("maxmemory", "0")));
    }

    private static List<String> changes(ClusterMap map, PlacementPolicy policy) {
        return of(map, policy).changesSince(of(MAP, NONE));
    }

    @Test
    void changes_of_the_policy_are_described() {
        assertThat(changes(MAP.next(), NONE.choose(0, "a").with(PlacementPolicy.Balance.NOW)))
                .isEmpty();
        PlacementPolicy changed = NONE.drain("b", true)
                .lead(1, "c")
                .with(new PlacementPolicy.Spread(3, ""))
                .with(PlacementPolicy.Balance.OFF);
        assertThat(changes(MAP, changed))
                .containsExactly(
                        MAP.name("b") + " was drained",
                        MAP.name("c") + " became the preferred leader of group 1",
                        "the number of replicas was set to 3",
                        "automatic balancing was turned off");
        assertThat(of(MAP, NONE).changesSince(of(MAP, changed)))
                .containsExactly(
                        MAP.name("b") + " is no longer drained",
                        "group 1 no longer has a preferred leader",
                        "the number of replicas was set to all nodes",
                        "automatic balancing was turned on");
    }

    @Test
    void a_node_that_joins_or_is_removed_is_one_event() {
        ClusterMap more = MAP.with(node("d"));
        assertThat(changes(more, NONE)).containsExactly(more.name("d") + " joined the cluster");
        assertThat(of(MAP.without("b"), NONE).changesSince(of(MAP, NONE.drain("b", true))))
                .containsExactly(MAP.name("b") + " was removed from the cluster");
    }

    @Test
    void changes_of_groups_slots_and_replicas_are_described() {
        BitSet slots = new BitSet();
        slots.set(0, 100);
        assertThat(changes(MAP.withSlots(1, slots), NONE)).containsExactly("100 slots moved from group 0 to group 1");
        ClusterMap single = new ClusterMap(
                2, MAP.nodes(), List.of(new ClusterMap.Group(0, List.of(new SlotRange(0, 16_383)), List.of("a"))));
        assertThat(changes(single, NONE))
                .containsExactly(
                        "the replicas of group 0 were assigned to " + MAP.name("a"),
                        "8192 slots moved from group 1 to group 0",
                        "group 1 was removed");
        assertThat(of(MAP, NONE).changesSince(of(single, NONE))).contains("group 1 was added");
        assertThat(new ClusterConfiguration(MAP, NONE, 4, 3, new TreeMap<>(Map.of("maxmemory", "1024")))
                        .changesSince(of(MAP, NONE)))
                .containsExactly(
                        "the number of groups was set to 4",
                        "the cluster version was raised to 3",
                        "maxmemory was set to 1024");
    }

    @Test
    void snapshots_do_not_displace_other_events() {
        EventLog log = new EventLog();
        log.add(0, EventLog.CLUSTER, "db1 was drained");
        for (int i = 1; i <= 300; i++) {
            log.add(i, "snapshot", "a snapshot of group 0 was written");
        }
        assertThat(log.newest(256))
                .hasSize(33)
                .last()
                .extracting(EventLog.Event::text)
                .isEqualTo("db1 was drained");
        assertThat(log.newest(1).getFirst().millis()).isEqualTo(300);
    }

    @Test
    void the_progress_of_a_problem_is_not_a_new_problem() {
        String receiving = "receiving a snapshot, 9 of 80 MiB";
        assertThat(EventLog.isSameProblem(receiving, "receiving a snapshot, 10 of 80 MiB"))
                .isTrue();
        assertThat(EventLog.isSameProblem(receiving, "the disk is full")).isFalse();
        assertThat(EventLog.isSameProblem(receiving, null)).isFalse();
    }
}
