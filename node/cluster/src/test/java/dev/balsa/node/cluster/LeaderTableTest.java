package dev.balsa.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.slot.SlotRange;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class LeaderTableTest {
    private final LeaderTable leaders = new LeaderTable(new ClusterMap(
            1,
            List.of(new ClusterMap.Node("a", "127.0.0.1", 1, 2, 3), new ClusterMap.Node("b", "127.0.0.1", 4, 5, 6)),
            List.of(new ClusterMap.Group(7, List.of(new SlotRange(0, 16_383)), List.of("a", "b")))));

    @Test
    void only_news_is_reported_and_only_leaders_are_counted() {
        List<Long> reported = new ArrayList<>();
        leaders.listen((_, _, term) -> reported.add(term));
        leaders.onLeader(7, 1, "127.0.0.1:3");
        leaders.onLeader(7, 1, "127.0.0.1:3");
        leaders.onLeader(7, 2, null);
        leaders.onLeader(7, 2, "127.0.0.1:6");
        leaders.onLeader(7, 1, "127.0.0.1:3");
        assertThat(reported).containsExactly(1L, 2L, 2L);
        assertThat(leaders.leaderChanges(7)).isEqualTo(2);
        assertThat(leaders.leader(7))
                .isNotNull()
                .extracting(ClusterMap.Node::id)
                .isEqualTo("b");
    }
}
