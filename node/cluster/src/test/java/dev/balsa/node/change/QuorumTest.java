package dev.balsa.node.change;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.balsa.node.status.ClusterReport;
import dev.balsa.node.status.NodeStatus;
import dev.balsa.node.status.Statuses;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.slot.SlotRange;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Decides which node may stop from the leaders' reports on their followers. */
final class QuorumTest {
    private static final List<ClusterMap.Node> NODES = List.of(node(1), node(2), node(3));

    private static ClusterMap.Node node(int i) {
        return new ClusterMap.Node(String.valueOf(i).repeat(40), "db" + i, 6379, 6479, 16379);
    }

    @Test
    void a_node_must_not_leave_while_it_may_hold_the_only_copy_of_a_group_that_is_moving() {
        ClusterMap moving = new ClusterMap(
                2,
                NODES,
                List.of(new ClusterMap.Group(2, List.of(), List.of(NODES.get(1).id()))));
        NodeStatus empty = Statuses.of(Map.of());
        NodeStatus holder = Statuses.of(Map.of(
                "groups",
                List.of(Map.of(
                        "id", 2L, "role", "leader", "members", NODES.getFirst().id()))));
        Map<String, NodeStatus> others =
                Map.of(NODES.get(1).id(), empty, NODES.get(2).id(), empty);
        Map<String, NodeStatus> all = new HashMap<>(others);
        all.put(NODES.getFirst().id(), holder);

        assertThatThrownBy(() -> Quorum.requireCopies(ClusterReport.of(moving, others), NODES.getFirst()))
                .hasMessageContaining("may hold the last up-to-date copy of group 2");
        assertThatThrownBy(() -> Quorum.requireCopies(ClusterReport.of(moving, all), NODES.getFirst()))
                .hasMessageContaining("is still needed to move group 2");
        assertThatNoException().isThrownBy(() -> Quorum.requireCopies(ClusterReport.of(moving, others), NODES.get(2)));
    }

    @Test
    void the_only_replica_of_a_group_must_not_stop() {
        ClusterReport all = report(3, 0, 0);
        ClusterMap.Group alone =
                new ClusterMap.Group(2, List.of(), List.of(NODES.getFirst().id()));
        ClusterReport report = new ClusterReport(new ClusterMap(1, NODES, List.of(alone)), all.answers());
        assertThat(Quorum.objection(report, NODES.get(0))).message().contains("no replica on another node");
        assertThat(Quorum.objection(report, NODES.get(1))).isNull();
    }

    /** Node 1 leads group 2; the lags are those of nodes 2 and 3, -1: down. */
    private static ClusterReport report(int members, long... lags) {
        List<ClusterMap.Node> nodes = NODES.subList(0, members);
        List<Object> followers = new ArrayList<>();
        for (int i = 0; i < lags.length; i++) {
            followers.add(
                    Map.of("id", NODES.get(i + 1).id(), "lag", Math.max(0, lags[i]), "alive", lags[i] < 0 ? 0L : 1L));
        }
        NodeStatus leader = Statuses.of(
                Map.of("groups", List.of(Map.of("id", 2L, "role", "leader", "term", 7L, "followers", followers))));
        List<String> ids = nodes.stream().map(ClusterMap.Node::id).toList();
        ClusterMap map =
                new ClusterMap(1, nodes, List.of(new ClusterMap.Group(2, List.of(new SlotRange(0, 16_383)), ids)));
        List<ClusterReport.Answer> answers = new ArrayList<>();
        answers.add(new ClusterReport.Answer(nodes.getFirst(), leader, ""));
        for (int i = 0; i < lags.length; i++) {
            answers.add(new ClusterReport.Answer(nodes.get(i + 1), lags[i] < 0 ? null : Statuses.of(Map.of()), ""));
        }
        return new ClusterReport(map, answers);
    }

    @Test
    void a_node_may_stop_when_a_majority_of_the_others_has_everything() {
        assertThat(Quorum.objection(report(3, 0, 200), NODES.get(0))).isNull();
        assertThat(Quorum.objection(report(3, 0, 41_000), NODES.get(2))).isNull();
        assertThat(Quorum.objection(report(3, 0, -1), NODES.get(2))).isNull();
        assertThat(Quorum.objection(report(1), NODES.getFirst())).isNull();
    }

    @Test
    void a_member_whose_failure_the_leader_has_not_noticed_does_not_count() {
        ClusterReport before = report(3, 0, 0);
        List<ClusterReport.Answer> answers = new ArrayList<>(before.answers());
        answers.set(2, new ClusterReport.Answer(NODES.get(2), null, "connection refused"));
        assertThat(Quorum.objection(new ClusterReport(before.map(), answers), NODES.get(1)))
                .hasMessage("group 2 would lose its quorum: db3 is down");
    }

    @Test
    void a_member_that_responds_but_is_cut_off_from_its_leader_does_not_count() {
        ClusterReport before = report(3, 0, -1);
        List<ClusterReport.Answer> answers = new ArrayList<>(before.answers());
        answers.set(2, new ClusterReport.Answer(NODES.get(2), Statuses.of(Map.of()), ""));
        assertThat(Quorum.objection(new ClusterReport(before.map(), answers), NODES.get(1)))
                .hasMessage("group 2 would lose its quorum: db3 is down");
    }

    @Test
    void an_objection_names_the_group_and_the_missing_member() {
        assertThat(Quorum.objection(report(3, 0, 41_000), NODES.get(1)))
                .message()
                .isEqualTo("group 2 would lose its quorum: db3 is 41,000 entries behind");
        assertThat(Quorum.objection(report(3, -1, 0), NODES.get(0)))
                .message()
                .isEqualTo("group 2 would lose its quorum: db2 is down");
        assertThat(Quorum.objection(report(2, 0), NODES.get(1)))
                .message()
                .isEqualTo("group 2 would lose its quorum: it has only 2 members");
    }

    private static ClusterReport allUp(int count) {
        List<ClusterMap.Node> nodes =
                IntStream.rangeClosed(1, count).mapToObj(QuorumTest::node).toList();
        ClusterMap map = new ClusterMap(
                1,
                nodes,
                List.of(new ClusterMap.Group(
                        0, List.of(), nodes.stream().map(ClusterMap.Node::id).toList())));
        return new ClusterReport(
                map,
                nodes.stream()
                        .map(node -> new ClusterReport.Answer(node, Statuses.of(Map.of()), ""))
                        .toList());
    }

    @Test
    void a_removal_that_leaves_no_failure_tolerance_warns() {
        String first = node(1).id();

        assertThat(Quorum.toleranceWarning(allUp(4), allUp(4).map().without(first)))
                .isNull();
        assertThat(Quorum.toleranceWarning(allUp(3), allUp(3).map().without(first)))
                .startsWith("warning: afterwards, one more failure stops group 0");
    }
}
