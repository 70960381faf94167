package dev.balsa.node.controller;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.balsa.node.replica.Replica;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Status queries and controllers can hold a replica while its group is removed. */
class RemovedReplicaTest {
    @AutoClose
    private final SteppedCluster cluster = new SteppedCluster(1, 2);

    @Test
    void no_query_reads_its_freed_memory() throws Exception {
        Replica replica = cluster.replicas.find(1).orElseThrow();
        int slot = 12_182;
        cluster.call(1, "SET", "foo", "1", "EX", "1000");
        assertThat(replica.keysInSlot(slot, 1).join()).hasSize(1);

        replica.end();

        assertThat(replica.loop().submit(replica::stats).get()).isEqualTo(replica.stats());
        assertThat(replica.loop().submit(replica::neededBytes).get()).isEqualTo(replica.neededBytes());
        assertThat(replica.keysInSlot(slot, 1).join()).isEmpty();
        assertThat(replica.countKeysInSlot(slot).join()).isZero();
        assertThatThrownBy(replica.digest()::join).hasMessageContaining("group 1 is closed");
        assertThatThrownBy(replica.view(() -> {})::join).hasMessageContaining("group 1 is closed");
    }
}
