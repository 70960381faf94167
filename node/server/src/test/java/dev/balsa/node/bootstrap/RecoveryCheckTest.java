package dev.balsa.node.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.balsa.node.status.NodeStatus;
import dev.balsa.node.status.Statuses;
import dev.balsa.proto.cluster.ClusterMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A recovery of five nodes with the survivors a and b, which continues from the log of a. */
class RecoveryCheckTest {
    private static final List<String> IDS =
            Stream.of("a", "b", "c", "d", "e").map(one -> one.repeat(40)).toList();
    private static final ClusterMap MAP = new ClusterMap(
            1,
            IDS.stream()
                    .map(id -> new ClusterMap.Node(id, "db-" + id.charAt(0), 1, 2, 3))
                    .toList(),
            List.of(new ClusterMap.Group(0, List.of(), IDS)));
    private static final Recovery PLAN = Recovery.NONE.next(1, IDS.subList(0, 2), new TreeMap<>(Map.of(0, IDS.get(0))));
    private static final Recovery RIVAL =
            Recovery.NONE.next(1, IDS.subList(2, 3), new TreeMap<>(Map.of(0, IDS.get(2))));

    /** @param nodes for each node that responds, its letter and what has changed since the plan */
    private static Map<String, NodeStatus> statuses(String nodes) {
        return Stream.of(nodes.split(" ", -1))
                .collect(Collectors.toMap(
                        node -> node.substring(0, 1).repeat(40),
                        node -> Statuses.of(Map.of(
                                "recovery",
                                node.endsWith("rival") ? RIVAL.text() : "",
                                "map-epoch",
                                node.endsWith("map") ? 2L : 1L,
                                "groups",
                                node.endsWith("empty")
                                        ? List.of()
                                        : List.of(Map.of(
                                                "id",
                                                0L,
                                                "members",
                                                String.join(",", IDS),
                                                "role",
                                                node.endsWith("leads") ? "leader" : "follower",
                                                "leader-alive",
                                                node.endsWith("follows") ? 1L : 0L,
                                                "last-index",
                                                node.endsWith("ahead") ? 9L : 5L))))));
    }

    @ParameterizedTest
    @CsvSource({
        "a b c:leads, a leader again",
        "a b:follows, a leader again",
        "a b c, responds again",
        "a, does not respond",
        "a b:ahead, newest log",
        "a b:map, map has changed",
        "a b:rival, another recovery"
    })
    void an_outdated_plan_is_refused(String nodes, String reason) {
        assertThatThrownBy(() -> RecoveryCheck.requireCurrent(PLAN, MAP, statuses(nodes)))
                .hasMessageContaining(reason);
    }

    @ParameterizedTest
    @CsvSource({"a b", "a:ahead b", "a b c:empty"})
    void a_current_plan_is_accepted(String nodes) {
        assertThatCode(() -> RecoveryCheck.requireCurrent(PLAN, MAP, statuses(nodes)))
                .doesNotThrowAnyException();
    }

    @ParameterizedTest
    @CsvSource({
        "b, REQUESTED, 1",
        "c, REQUESTED, 1",
        "b c:empty, REQUESTED, 1",
        "b c, DONE, 0",
        "c:follows, DONE, 0",
        "c:rival, FENCED, 1"
    })
    void the_first_survivor_decides_again_at_its_start(String peers, RecoveryFile.Stage stage, long generation) {
        RecoveryFile decided =
                RecoveryCheck.atStart(new RecoveryFile(PLAN, RecoveryFile.Stage.REQUESTED), statuses(peers));

        assertThat(decided.stage()).isEqualTo(stage);
        assertThat(decided.recovery().generation()).isEqualTo(generation);
    }
}
