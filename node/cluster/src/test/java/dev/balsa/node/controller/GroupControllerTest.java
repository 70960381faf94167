package dev.balsa.node.controller;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.node.cluster.SlotReport;
import dev.balsa.node.reshard.SlotMigrationController;
import dev.balsa.node.state.metadata.PlacementPolicy;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.slot.Slots;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Resharding, one step at a time. Most steps run on a new controller, as after a failover. */
class GroupControllerTest {
    @AutoClose
    private final SteppedCluster cluster = new SteppedCluster(3, 2);

    private int step() {
        return cluster.step(new GroupController(cluster.metadata, cluster.nodes));
    }

    private void request(int groups) throws Exception {
        assertThat(cluster.metadata.compareAndSet(
                        cluster.spec().withGroupCount(groups, cluster.map().groupIds())))
                .isTrue();
    }

    @Test
    void only_the_metadata_leader_acts_and_only_on_a_request() throws Exception {
        assertThat(step()).isZero();
        request(3);
        cluster.depose();
        assertThat(step()).isZero();
    }

    @Test
    void a_new_group_enters_the_map_only_with_a_leader_and_then_gets_its_share() throws Exception {
        request(3);
        step();
        assertThat(cluster.spec().bootstrapping()).containsOnlyKeys(2);
        step();
        assertThat(cluster.map().groupIds()).containsExactly(0, 1);

        cluster.open(new ClusterMap.Group(
                2, List.of(), cluster.map().groups().getFirst().members()));
        step();
        assertThat(cluster.map().groupIds()).containsExactly(0, 1, 2);
        assertThat(cluster.slots()).noneMatch(SlotReport::isMigrating);

        step();
        step();
        assertThat(cluster.slots().stream().mapToInt(SlotReport::requested).sum())
                .isEqualTo(Slots.COUNT / 3);
        assertThat(cluster.spec().isDone()).isFalse();
    }

    @Test
    void a_bootstrap_without_a_leader_is_abandoned_and_its_id_is_not_reused() throws Exception {
        request(3);
        cluster.step(new GroupController(cluster.metadata, cluster.nodes), 130);
        assertThat(cluster.spec().isDone()).isTrue();

        request(3);
        step();
        assertThat(cluster.spec().bootstrapping()).containsOnlyKeys(3);
    }

    @Test
    void a_group_is_removed_only_after_its_keys_have_migrated() throws Exception {
        cluster.call(1, "SET", "a", "kept");
        request(1);
        step();
        step();
        assertThat(cluster.map().groupIds()).containsExactly(0, 1);
        assertThat(cluster.slots().getLast().requested()).isEqualTo(Slots.COUNT / 2);

        cluster.step(new SlotMigrationController(cluster.replicas, cluster.metadata, () -> 1 << 30), 100);
        step();
        assertThat(cluster.map().groupIds()).containsExactly(0);
        assertThat(cluster.call(0, "GET", "a")).isEqualTo("kept");
        step();
        assertThat(cluster.spec().isDone()).isTrue();
    }

    @Test
    void the_preferences_of_a_removed_node_are_dropped() throws Exception {
        String id = SteppedCluster.node(3).id();
        cluster.metadata.compareAndSet(cluster.spec().with(PlacementPolicy.NONE.drain(id, true)));
        assertThat(step()).isZero();
        cluster.metadata.compareAndSetMap(cluster.map().without(id));
        step();
        assertThat(cluster.spec().policy()).isEqualTo(PlacementPolicy.NONE);
    }
}
