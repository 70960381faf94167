package dev.balsa.node.controller;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.balsa.proto.internal.CommitRequest;
import dev.balsa.proto.internal.ErrorCode;
import dev.balsa.proto.internal.TransactionMessages;
import dev.balsa.proto.resp.RequestBytes;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A frontend locks the key b in group 0 for a transaction that group 1 coordinates, and then fails. */
class TransactionRecoveryTest {
    private static final long ID = 7;

    @AutoClose
    private final SteppedCluster cluster = new SteppedCluster(1, 2);

    private final Controller controller = new TransactionRecovery(cluster.replicas, cluster.metadata);

    @BeforeEach
    void prepare() throws Exception {
        cluster.call(
                0,
                new TransactionMessages.Prepare(ID, 1, 1_000, 1_000, TransactionMessages.Scope.VALUES)
                        .encode(RequestBytes.words(0), RequestBytes.words("b")));
    }

    private void commit() throws Exception {
        var participants = new TreeMap<>(Map.of(0, Set.copyOf(RequestBytes.words("b"))));
        cluster.call(
                1,
                new CommitRequest.Header(ID, 1_000_000, 2, 1_000, true, false)
                        .encode(participants, List.of(), RequestBytes.words("MSET", "a", 1, "b", 2)));
    }

    private boolean isLockedAfter(int millis) {
        cluster.step(controller, millis / ControllerLoop.TICK_MILLIS);
        return cluster.replicas
                .metadataGroup()
                .newest(state -> state.transactions().preparedTerms().containsKey(ID))
                .join();
    }

    @Test
    void a_prepared_transaction_is_aborted_after_its_timeout_and_cannot_commit_later() throws Exception {
        assertThat(isLockedAfter(1_000)).isTrue();
        assertThat(isLockedAfter(500)).isFalse();
        assertThatThrownBy(this::commit).hasMessageContaining(ErrorCode.ABORTED.line());
        assertThat(cluster.call(0, "EXISTS", "b")).isEqualTo(0L);
    }

    @Test
    void a_committed_transaction_reaches_its_participant() throws Exception {
        commit();
        assertThat(isLockedAfter(1_500)).isFalse();
        assertThat(cluster.call(0, "GET", "b")).isEqualTo("2");
        assertThat(cluster.replicas
                        .find(1)
                        .orElseThrow()
                        .newest(state ->
                                Set.copyOf(state.transactions().committed().keySet()))
                        .join())
                .as("the transactions that the coordinator still tracks")
                .isEmpty();
    }
}
