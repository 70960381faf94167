package dev.balsa.proxy.connection;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.proto.resp.Args;
import dev.balsa.proxy.backend.ReadQuorum;
import org.junit.jupiter.api.Test;

class InboundWitnessTest {
    private static final ReadQuorum LEADER_OF_TERM_5 = new ReadQuorum() {
        @Override
        public boolean isConfirmedBy(Witness follower) {
            return follower.term() == 5;
        }
    };

    private final InboundWitness witness = new InboundWitness();

    @Test
    void a_statement_counts_for_its_group_until_it_is_revoked() {
        witness.record(Args.of("BALSA", "WITNESS", "ALL", "", "0"));
        witness.record(Args.of("BALSA", "WITNESS", "0", "b", "5"));
        assertThat(witness.check(0, LEADER_OF_TERM_5, false)).isEqualTo(InboundWitness.WAIT);
        assertThat(witness.check(0, LEADER_OF_TERM_5, true)).isEqualTo(5);
        assertThat(witness.check(1, LEADER_OF_TERM_5, true)).isZero();

        witness.record(Args.of("BALSA", "WITNESS", "0", "", "0"));

        assertThat(witness.check(0, LEADER_OF_TERM_5, true)).isZero();
    }

    @Test
    void a_follower_that_checks_only_one_group_for_each_read_confirms_nothing() {
        witness.record(Args.of("BALSA", "WITNESS", "0", "b", "5"));

        assertThat(witness.check(0, LEADER_OF_TERM_5, true)).isZero();
    }
}
