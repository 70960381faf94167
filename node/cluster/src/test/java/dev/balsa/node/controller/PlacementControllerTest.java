package dev.balsa.node.controller;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.node.state.metadata.PlacementPolicy;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Four nodes, of which db1, db2 and db3 have group 1. A round takes a second. */
class PlacementControllerTest {
    private static final int DEAD_SECONDS = 60;

    @AutoClose
    private final SteppedCluster cluster = new SteppedCluster(4, 2);

    private final Controller controller = new PlacementController(cluster.metadata, cluster.nodes, () -> DEAD_SECONDS);

    private String membersAfter(int rounds) {
        cluster.step(controller, rounds);
        return cluster.map().names(cluster.map().groups().getLast().members());
    }

    @BeforeEach
    void placeThreeReplicasAndLoseOne() throws Exception {
        cluster.metadata.compareAndSet(
                cluster.spec().with(PlacementPolicy.NONE.with(new PlacementPolicy.Spread(3, ""))));
        assertThat(membersAfter(1)).isEqualTo("db1, db2, db3");
        cluster.down.add("db3");
    }

    @Test
    void a_dead_node_is_replaced_after_the_timeout() {
        assertThat(membersAfter(DEAD_SECONDS)).contains("db3");
        assertThat(membersAfter(5)).isEqualTo("db1, db2, db4");
    }

    @Test
    void a_node_that_returns_restarts_its_timeout() {
        cluster.step(controller, DEAD_SECONDS);
        cluster.down.clear();
        cluster.step(controller);
        cluster.down.add("db3");
        assertThat(membersAfter(DEAD_SECONDS)).contains("db3");
    }

    @Test
    void a_replica_waits_until_its_new_node_has_the_memory() {
        cluster.fields.put("db4", Map.of("room-bytes", 1L));
        assertThat(membersAfter(2 * DEAD_SECONDS)).contains("db3");
        cluster.fields.clear();
        assertThat(membersAfter(3)).contains("db4");
    }

    @Test
    void no_replica_moves_while_balancing_is_off() throws Exception {
        cluster.metadata.compareAndSet(
                cluster.spec().with(cluster.spec().policy().with(PlacementPolicy.Balance.OFF)));
        assertThat(membersAfter(2 * DEAD_SECONDS)).contains("db3");
    }
}
