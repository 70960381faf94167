package dev.balsa.node.controller;

import static org.assertj.core.api.Assertions.assertThatCode;

import dev.balsa.node.engine.Expiry;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class ShutdownTest {
    /** The timer of CLIENT PAUSE changes the mode, and may outlive the loops of the groups. */
    @ParameterizedTest
    @EnumSource(Expiry.class)
    void a_stopped_replica_ignores_a_change_of_the_expiry_mode(Expiry mode) {
        SteppedCluster cluster = new SteppedCluster(1, 1);
        cluster.close();
        assertThatCode(() -> cluster.replicas.metadataGroup().expiry(mode)).doesNotThrowAnyException();
    }
}
