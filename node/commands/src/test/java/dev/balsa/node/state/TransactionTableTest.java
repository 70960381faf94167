package dev.balsa.node.state;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.node.state.TransactionTable.Outcome;
import dev.balsa.proto.internal.TransactionMessages.Change;
import java.nio.charset.StandardCharsets;
import java.util.BitSet;
import java.util.List;
import org.junit.jupiter.api.Test;

class TransactionTableTest {
    private static final long NOW = 10_000_000_000L;
    private static final long HOUR = 3_600_000;

    private final TransactionTable transactions = new TransactionTable();

    private static BitSet slots(int... of) {
        BitSet slots = new BitSet();
        for (int slot : of) {
            slots.set(slot);
        }
        return slots;
    }

    private static Outcome outcome(String reply) {
        return new Outcome(
                List.of(1),
                List.of(new Change(1, 0, new byte[] {'k'}, 5, new byte[] {7})),
                reply.getBytes(StandardCharsets.US_ASCII));
    }

    @Test
    void a_slot_is_locked_to_one_command_at_a_time() {
        assertThat(transactions.prepare(1, new TransactionTable.Terms(2, 1_000), slots(5, 6)))
                .isTrue();
        assertThat(transactions.prepare(2, new TransactionTable.Terms(2, 1_000), slots(6, 7)))
                .isFalse();
        assertThat(transactions.isLocked(7)).isFalse();
        assertThat(transactions.release(1)).isTrue();
        assertThat(transactions.release(1)).isFalse();
        assertThat(transactions.isEmpty()).isTrue();
        assertThat(transactions.prepare(2, new TransactionTable.Terms(2, 1_000), slots(6, 7)))
                .isTrue();
    }

    @Test
    void a_command_runs_or_is_void_for_good() {
        assertThat(transactions.mayCommit(1, NOW, NOW)).isTrue();
        assertThat(transactions.outcome(1, NOW)).isNull();
        assertThat(transactions.mayCommit(1, NOW, NOW)).isFalse();
        transactions.commit(2, outcome("+OK\r\n"));
        assertThat(transactions.mayCommit(2, NOW, NOW)).isFalse();
        assertThat(transactions.outcome(2, NOW)).isNotNull();
        transactions.forget(2);
        assertThat(transactions.outcome(2, NOW)).isNull();
    }

    @Test
    void a_command_is_refused_for_its_age_before_its_mark_is_forgotten() {
        assertThat(transactions.outcome(1, NOW)).isNull();
        // A query for another transaction drops old marks.
        assertThat(transactions.outcome(2, NOW + HOUR + 1)).isNull();
        assertThat(transactions.mayCommit(1, NOW, NOW + HOUR + 1)).isFalse();
        assertThat(transactions.mayCommit(3, NOW + HOUR, NOW + HOUR + 1)).isTrue();
    }

    @Test
    void a_command_whose_reply_was_dropped_is_not_called_void() {
        transactions.commit(1, outcome("+OK\r\n"));
        transactions.keepReply(1, NOW);
        assertThat(transactions.committed()).isEmpty();
        assertThat(transactions.outcome(1, NOW)).isNotNull();
        assertThat(transactions.mayHaveForgotten(NOW)).isFalse();
        transactions.commit(2, outcome("+OK\r\n"));
        transactions.keepReply(2, NOW + HOUR + 1);
        TransactionTable restored = new TransactionTable();
        restored.restore(transactions.toBytes());
        assertThat(restored.outcome(1, NOW + HOUR + 1)).isNull();
        assertThat(restored.mayHaveForgotten(NOW)).isTrue();
        assertThat(restored.mayHaveForgotten(NOW + 1)).isFalse();
        assertThat(restored.outcome(2, NOW + HOUR + 1)).isNotNull();
    }

    @Test
    void everything_is_in_a_snapshot() {
        assertThat(transactions.toBytes()).isEmpty();
        assertThat(transactions.prepare(1, new TransactionTable.Terms(2, 1_000), slots(5)))
                .isTrue();
        assertThat(transactions.outcome(3, NOW)).isNull();
        transactions.commit(4, outcome("$1\r\na\r\n"));
        transactions.passOver(true);
        TransactionTable restored = new TransactionTable();
        restored.restore(transactions.toBytes());
        assertThat(restored.toBytes()).isEqualTo(transactions.toBytes());
        assertThat(restored.isLocked(5)).isTrue();
        assertThat(restored.preparedTerms()).containsEntry(1L, new TransactionTable.Terms(2, 1_000));
        assertThat(restored.mayCommit(3, NOW, NOW)).isFalse();
        assertThat(restored.committed()).containsOnlyKeys(4L);
        assertThat(restored.takePassedOver()).isTrue();
    }
}
