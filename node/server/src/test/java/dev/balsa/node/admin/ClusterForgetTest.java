package dev.balsa.node.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.balsa.node.client.ClusterReport;
import dev.balsa.node.state.metadata.PlacementPolicy;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.internal.NodeReport;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** CLUSTER FORGET of the node c, which is down, in a cluster of five nodes whose groups have the members a, b and c. */
class ClusterForgetTest {
    private static final ClusterMap MAP = new ClusterMap(
            2,
            Stream.of("a", "b", "c", "d", "e")
                    .map(id -> new ClusterMap.Node(id, "db-" + id, 1, 2, 3))
                    .toList(),
            List.of(
                    new ClusterMap.Group(0, List.of(), List.of("a", "b", "c")),
                    new ClusterMap.Group(1, List.of(), List.of("a", "b", "c"))));

    private static ClusterMap forget(long lagOfB, String zoneOfD, String zoneOfE) {
        List<Map<String, Object>> led = Stream.of(0L, 1L)
                .map(id -> Map.<String, Object>of(
                        "id",
                        id,
                        "role",
                        "leader",
                        "followers",
                        List.of(Map.of("id", "b", "alive", 1L, "lag", lagOfB))))
                .toList();
        ClusterReport report = ClusterReport.of(
                MAP,
                Map.of(
                        "a",
                        new NodeReport(Map.of("zone", "east", "groups", led)),
                        "b",
                        in("west"),
                        "d",
                        in(zoneOfD),
                        "e",
                        in(zoneOfE)));
        return ClusterAdminCommands.without(
                report, MAP.nodes().get(2), PlacementPolicy.NONE.with(new PlacementPolicy.Spread(3, "")));
    }

    private static NodeReport in(String zone) {
        return new NodeReport(Map.of("zone", zone));
    }

    @Test
    void a_follower_that_lags_does_not_count_for_the_quorum() {
        assertThatThrownBy(() -> forget(5_000, "east", "north"))
                .hasMessageContainingAll("would lose its quorum", "5,000 entries behind");
    }

    @Test
    void the_replica_moves_to_the_zone_that_has_none() {
        assertThat(forget(0, "east", "north").groups().getLast().members()).contains("e");
        assertThat(forget(0, "north", "east").groups().getLast().members()).contains("d");
    }
}
