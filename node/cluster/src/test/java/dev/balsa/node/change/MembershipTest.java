package dev.balsa.node.change;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.node.status.ClusterReport;
import dev.balsa.node.status.NodeStatus;
import dev.balsa.node.status.Statuses;
import dev.balsa.proto.cluster.ClusterMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class MembershipTest {
    @Test
    void a_snapshot_download_counts_toward_a_new_replica() {
        ClusterMap.Node one = new ClusterMap.Node("1", "db1", 1, 2, 3);
        ClusterMap.Node two = new ClusterMap.Node("2", "db2", 1, 2, 3);
        NodeStatus leader = Statuses.of(
                Map.of("groups", List.of(Map.of("id", 0L, "role", "leader", "members", "1", "used-bytes", 1_000L))));
        NodeStatus joining = Statuses.of(Map.of(
                "groups", List.of(Map.of("id", 0L, "download", Map.of("received-bytes", 30L, "total-bytes", 40L)))));
        ClusterMap map =
                new ClusterMap(2, List.of(one, two), List.of(new ClusterMap.Group(0, List.of(), List.of("1", "2"))));

        assertThat(Membership.bytesLeft(new ClusterReport(
                        map,
                        List.of(
                                new ClusterReport.Answer(one, leader, ""),
                                new ClusterReport.Answer(two, joining, "")))))
                .isEqualTo(250);
    }
}
