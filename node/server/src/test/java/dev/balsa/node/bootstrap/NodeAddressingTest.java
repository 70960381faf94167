package dev.balsa.node.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.balsa.node.cluster.Placement;
import dev.balsa.node.state.metadata.PlacementPolicy;
import dev.balsa.node.status.ClusterReport;
import dev.balsa.node.status.Statuses;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.cluster.ClusterMapCodec;
import dev.balsa.proto.error.UserError;
import dev.balsa.proto.slot.SlotRange;
import dev.balsa.testkit.Seed;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The names and numbers by which commands address nodes. */
final class NodeAddressingTest {
    private static ClusterMap.Node node(int id, String host, int port) {
        return new ClusterMap.Node(String.format(Locale.ROOT, "%08x%032d", id, 0), host, port, port + 100, port + 200);
    }

    private static ClusterMap map(ClusterMap.Node... nodes) {
        return new ClusterMap(
                1,
                List.of(nodes),
                List.of(new ClusterMap.Group(
                        0,
                        List.of(new SlotRange(0, 16_383)),
                        Stream.of(nodes).map(ClusterMap.Node::id).toList())));
    }

    private static ClusterMap hosts(int count) {
        return map(IntStream.rangeClosed(1, count)
                .mapToObj(i -> node(i, "db" + i, 6379))
                .toArray(ClusterMap.Node[]::new));
    }

    private static ClusterReport report(ClusterMap map, Map<String, Object> status) {
        return new ClusterReport(
                map,
                map.nodes().stream()
                        .map(node -> new ClusterReport.Answer(node, Statuses.of(status), ""))
                        .toList());
    }

    @Test
    void every_displayed_name_addresses_its_node() {
        ClusterMap map = map(
                node(1, "db1", 6379),
                node(2, "db2", 6379),
                node(3, "db2", 6380),
                node(4, "00000001", 6379),
                node(5, "10.0.0.1", 6379));
        ClusterReport report = report(map, Map.of());

        assertThat(map.nodes().stream().map(map::name))
                .containsExactly("db1", "db2:6379", "db2:6380", "00000001", "10.0.0.1");
        assertThat(map.nodes()).allMatch(node -> report.node(map.name(node)).equals(node));
        assertThatThrownBy(() -> report.node("10")).hasMessageStartingWith("no node is called '10': use one of db1, ");
        assertThatThrownBy(() -> report.node("db2")).hasMessageStartingWith("more than one node");
    }

    @Test
    void a_number_never_comes_to_mean_another_node(@TempDir Path directory) throws IOException {
        Random random = new Random(Seed.of(NodeAddressingTest.class));
        for (int round = 0; round < 5; round++) {
            ClusterMap map = hosts(5);
            Map<Integer, ClusterMap.Node> meant = new HashMap<>();
            for (int id = 6; id < 14; id++) {
                for (int number = 1; number <= map.nodes().size(); number++) {
                    try {
                        ClusterMap.Node found = report(map, Map.of()).node(Integer.toString(number));
                        assertThat(meant.computeIfAbsent(number, _ -> found)).isEqualTo(found);
                    } catch (UserError refusal) {
                        assertThat(refusal.getMessage()).contains("It would now mean db");
                    }
                }
                String any = map.nodes().get(random.nextInt(map.nodes().size())).id();
                ClusterMap changed = map.nodes().size() < 3 || random.nextBoolean()
                        ? map.with(node(id, "db" + id, 6379))
                        : map.without(any);
                StartMap.keep(directory, ClusterMapCodec.decode(ClusterMapCodec.encode(changed.next())));
                map = Objects.requireNonNull(StartMap.kept(directory));
                assertThat(map.stableNumbers()).isEqualTo(changed.stableNumbers());
            }
        }
    }

    @Test
    void a_number_is_accepted_unless_it_may_have_shifted() {
        ClusterMap map = hosts(4);
        ClusterMap after = Placement.left(map, map.nodes().get(2).id(), PlacementPolicy.Spread.ALL, Map.of())
                .next();
        ClusterMap ofOlderRelease = new ClusterMap(2, map.nodes(), map.groups());

        assertThat(report(after, Map.of()).node("2").host()).isEqualTo("db2");
        assertThatThrownBy(() -> report(after, Map.of()).node("3"))
                .hasMessageEndingWith("It would now mean db4: use one of db1, db2, db4");
        assertThatThrownBy(() -> report(ofOlderRelease, Map.of()).node("1")).hasMessageContaining("numbers shift");
    }

    @Test
    void the_name_of_a_removed_node_does_not_fall_to_a_similar_one() {
        ClusterReport report = report(
                map(node(1, "db1.east", 6379)),
                Map.of("removed-nodes", List.of(Map.of("id", "gone", "host", "db1", "port", 6379L))));

        assertThat(Objects.requireNonNull(report.removed("db1")).id()).isEqualTo("gone");
        assertThatThrownBy(() -> report.node("db1")).hasMessageContaining("since it was removed");
        assertThat(report.removed("db1.east")).isNull();
    }
}
