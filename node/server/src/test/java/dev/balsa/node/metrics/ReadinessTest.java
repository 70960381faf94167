package dev.balsa.node.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.node.cluster.LeaderTable;
import dev.balsa.node.controller.NodeLinks;
import dev.balsa.node.replica.GroupStats;
import dev.balsa.node.replica.GroupTimes;
import dev.balsa.node.replica.SavedState;
import dev.balsa.node.status.Statuses;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.slot.SlotRange;
import dev.balsa.raft.GroupStatus;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Node "a" follows node "b" in group 2. "b..invalid" is not a valid host name, so it causes no DNS query. */
class ReadinessTest {
    private static final long APPLIED = 5_000;

    private final List<SlotRange> slots = List.of(new SlotRange(0, 16_383));
    private final ClusterMap map = new ClusterMap(
            1,
            List.of(new ClusterMap.Node("a", "127.0.0.1", 1, 2, 3), new ClusterMap.Node("b", "b..invalid", 4, 5, 6)),
            List.of(new ClusterMap.Group(2, slots, List.of("a", "b"))));
    private final LeaderTable leaders = new LeaderTable(map);
    private @Nullable String problem;
    private boolean needsDiskSpace = true;

    private @Nullable String unready(NodeLinks members) {
        GroupStatus raft = new GroupStatus(
                "follower", 1, "b..invalid:6", 1, APPLIED, APPLIED, APPLIED, 0, 0, List.of(), problem, null);
        GroupStats data = new GroupStats(
                List.of(),
                0,
                0,
                0,
                0,
                false,
                0,
                0,
                0,
                0,
                0,
                0,
                0,
                0,
                0,
                0,
                0,
                0,
                new GroupStats.Scripts(0, 0, 0, 0, 0),
                0,
                false,
                0,
                false,
                List.of(),
                new GroupStats.Tier(0, 0, 0));
        GroupState group = new GroupState(
                map.groups().getFirst(),
                leaders.leader(2),
                0,
                raft,
                data,
                new SavedState.View(0, true, -1, 0, 0, 0),
                new GroupTimes());
        NodeState node = (NodeState) Proxy.newProxyInstance(
                NodeState.class.getClassLoader(),
                new Class<?>[] {NodeState.class},
                (_, method, _) -> switch (method.getName()) {
                    case "nodeId" -> "a";
                    case "map" -> map;

                    case "groups" -> List.of(group);
                    case "isBehind" -> false;
                    default -> throw new UnsupportedOperationException(method.getName());
                });
        return new Readiness(node, members).unready(needsDiskSpace);
    }

    /** Returns the fields of the leader's BALSA STATUS that are read. */
    private static CompletableFuture<byte[]> committed(ClusterMap.Node leader, long index) {
        assertThat(leader.clusterAddress()).isEqualTo("b..invalid:5");
        return CompletableFuture.completedFuture(
                Statuses.reply(Map.of("groups", List.of(Map.of("id", 2L, "committed-index", index)))));
    }

    @Test
    void a_node_far_behind_its_leader_is_not_ready() {
        leaders.onLeader(2, 1, "b..invalid:6");
        assertThat(unready((leader, _) -> committed(leader, APPLIED + 81_000)))
                .isEqualTo("group 2 is 81,000 entries behind");
        assertThat(unready((leader, _) -> committed(leader, APPLIED + 10))).isNull();
    }

    @Test
    void an_unresponsive_leader_serves_no_request_here() {
        leaders.onLeader(2, 1, "b..invalid:6");
        assertThat(unready((_, _) -> CompletableFuture.failedFuture(new IOException("no"))))
                .isEqualTo("group 2 is led by b..invalid:5, which is not responding");
    }

    @Test
    void unresolvable_members_are_named_while_there_is_no_leader() {
        assertThat(unready((leader, _) -> committed(leader, 0)))
                .isEqualTo("group 2 has no leader: b..invalid does not resolve; see 'balsa status'");
        problem = "the disk is full";
        assertThat(unready((leader, _) -> committed(leader, 0))).isEqualTo("group 2: the disk is full");
    }

    @Test
    void a_full_disk_is_the_only_problem_that_leaves_a_node_ready_for_reads() {
        leaders.onLeader(2, 1, "b..invalid:6");
        NodeLinks members = (leader, _) -> committed(leader, APPLIED);
        problem = GroupStatus.DISK_FULL + "0 MiB free";
        assertThat(unready(members)).contains(problem);
        needsDiskSpace = false;
        assertThat(unready(members)).isNull();
        problem = GroupStatus.RECEIVING_SNAPSHOT;
        assertThat(unready(members)).contains(problem);
    }
}
