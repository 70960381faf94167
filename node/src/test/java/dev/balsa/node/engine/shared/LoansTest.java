package dev.balsa.node.engine.shared;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.node.engine.shared.Loans.Change;
import dev.balsa.node.engine.shared.Loans.Outcome;
import java.nio.charset.StandardCharsets;
import java.util.BitSet;
import java.util.List;
import org.junit.jupiter.api.Test;

class LoansTest {
    private static final long NOW = 10_000_000_000L;
    private static final long HOUR = 3_600_000;

    private final Loans loans = new Loans();

    private static BitSet slots(int... of) {
        BitSet slots = new BitSet();
        for (int slot : of) {
            slots.set(slot);
        }
        return slots;
    }

    private static Outcome outcome(String reply) {
        return new Outcome(List.of(1), List.of(new Change(1, 0, new byte[] {'k'}, 5, new byte[] {7})),
                reply.getBytes(StandardCharsets.US_ASCII));
    }

    @Test
    void a_slot_is_lent_to_one_command_at_a_time() {
        assertThat(loans.lend(1, new Loans.Terms(2, 1_000), slots(5, 6))).isTrue();
        assertThat(loans.lend(2, new Loans.Terms(2, 1_000), slots(6, 7))).isFalse();
        assertThat(loans.isLent(7)).isFalse();
        assertThat(loans.giveBack(1)).isTrue();
        assertThat(loans.giveBack(1)).isFalse();
        assertThat(loans.isEmpty()).isTrue();
        assertThat(loans.lend(2, new Loans.Terms(2, 1_000), slots(6, 7))).isTrue();
    }

    @Test
    void a_command_runs_or_is_void_for_good() {
        assertThat(loans.maySettle(1, NOW, NOW)).isTrue();
        assertThat(loans.outcome(1, NOW)).isNull();
        assertThat(loans.maySettle(1, NOW, NOW)).isFalse();
        loans.settle(2, outcome("+OK\r\n"));
        assertThat(loans.maySettle(2, NOW, NOW)).isFalse();
        assertThat(loans.outcome(2, NOW)).isNotNull();
        loans.forget(2);
        assertThat(loans.outcome(2, NOW)).isNull();
    }

    @Test
    void a_command_is_refused_for_its_age_before_its_mark_is_forgotten() {
        assertThat(loans.outcome(1, NOW)).isNull();
        // Asking for another one drops old marks.
        assertThat(loans.outcome(2, NOW + HOUR + 1)).isNull();
        assertThat(loans.maySettle(1, NOW, NOW + HOUR + 1)).isFalse();
        assertThat(loans.maySettle(3, NOW + HOUR, NOW + HOUR + 1)).isTrue();
    }

    @Test
    void a_command_whose_reply_was_dropped_is_not_called_void() {
        loans.settle(1, outcome("+OK\r\n"));
        loans.keepReply(1, NOW);
        assertThat(loans.settled()).isEmpty();
        assertThat(loans.outcome(1, NOW)).isNotNull();
        assertThat(loans.mayHaveForgotten(NOW)).isFalse();
        loans.settle(2, outcome("+OK\r\n"));
        loans.keepReply(2, NOW + HOUR + 1);
        Loans restored = new Loans();
        restored.restore(loans.toBytes());
        assertThat(restored.outcome(1, NOW + HOUR + 1)).isNull();
        assertThat(restored.mayHaveForgotten(NOW)).isTrue();
        assertThat(restored.mayHaveForgotten(NOW + 1)).isFalse();
        assertThat(restored.outcome(2, NOW + HOUR + 1)).isNotNull();
    }

    @Test
    void everything_is_in_a_snapshot() {
        assertThat(loans.toBytes()).isEmpty();
        assertThat(loans.lend(1, new Loans.Terms(2, 1_000), slots(5))).isTrue();
        assertThat(loans.outcome(3, NOW)).isNull();
        loans.settle(4, outcome("$1\r\na\r\n"));
        loans.passOver(true);
        Loans restored = new Loans();
        restored.restore(loans.toBytes());
        assertThat(restored.toBytes()).isEqualTo(loans.toBytes());
        assertThat(restored.isLent(5)).isTrue();
        assertThat(restored.borrowers()).containsEntry(1L, new Loans.Terms(2, 1_000));
        assertThat(restored.maySettle(3, NOW, NOW)).isFalse();
        assertThat(restored.settled()).containsOnlyKeys(4L);
        assertThat(restored.takePassedOver()).isTrue();
    }
}
