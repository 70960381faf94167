package dev.balsa.node.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.balsa.node.status.ClusterReport;
import dev.balsa.node.status.Statuses;
import dev.balsa.proto.cluster.ClusterMap;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RecoveryPlanTest {

    private static final List<String> IDS =
            Stream.of("a", "b", "c", "d", "e").map(one -> one.repeat(40)).toList();

    /** @param logs "term/index" of the last entry of each responding node */
    private static RecoveryPlan plan(String... logs) {
        List<ClusterReport.Answer> answers = new ArrayList<>();
        for (int i = 0; i < IDS.size(); i++) {
            String[] log = i < logs.length ? logs[i].split("/", -1) : null;
            answers.add(new ClusterReport.Answer(
                    new ClusterMap.Node(IDS.get(i), "db" + (i + 1), 1, 2, 3),
                    log == null
                            ? null
                            : Statuses.of(Map.of(
                                    "recovery",
                                    "",
                                    "map-epoch",
                                    1L,
                                    "groups",
                                    List.of(Map.of(
                                            "id",
                                            0L,
                                            "role",
                                            "follower",
                                            "members",
                                            String.join(",", IDS),
                                            "log-millis",
                                            1_000L,
                                            "last-term",
                                            Long.valueOf(log[0]),
                                            "last-index",
                                            Long.valueOf(log[1]))))),
                    ""));
        }
        ClusterMap map = new ClusterMap(
                1,
                answers.stream().map(ClusterReport.Answer::node).toList(),
                List.of(new ClusterMap.Group(0, List.of(), IDS)));
        return RecoveryPlan.of(new ClusterReport(map, answers), Instant.ofEpochSecond(61));
    }

    @Test
    void the_log_with_the_latest_term_wins_over_a_longer_one() {
        RecoveryPlan plan = plan("2/900", "3/800");

        assertThat(plan.recovery().seeds()).isEqualTo(Map.of(0, IDS.get(1)));
        assertThat(plan.recovery().survivors()).containsExactly(IDS.get(1), IDS.get(0));
        assertThat(String.join("\n", plan.lines())).contains("at log index 800", "(1m0s ago) may be lost");
    }

    @Test
    void a_quorum_that_responds_is_not_recovered() {
        assertThatThrownBy(() -> plan("1/5", "1/5", "1/5")).hasMessageContaining("a quorum of group 0 responds");
    }

    @Test
    void nodes_without_data_are_no_quorum_and_no_source() {
        assertThat(plan("0/0", "0/0", "1/5").recovery().seeds()).isEqualTo(Map.of(0, IDS.get(2)));
        assertThatThrownBy(() -> plan("0/0")).hasMessageContaining("no responding node has data of group 0");
    }
}
