package dev.balsa.raft.jraft.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class CandidacyTest {
    private boolean behind = true;
    private long electionMillis = 100;
    private final Candidacy candidacy = new Candidacy(() -> behind, 100, () -> electionMillis);

    private boolean stands(long millis) {
        return candidacy.mayCampaign(TimeUnit.MILLISECONDS.toNanos(millis));
    }

    @Test
    void a_lagging_member_campaigns_after_three_timeouts_of_each_election_and_others_at_once() {
        assertThat(LongStream.of(0, 120, 240, 360, 480, 5_000, 5_150, 5_300).mapToObj(this::stands))
                .containsExactly(false, false, false, true, true, false, false, true);
        behind = false;
        assertThat(stands(10_000)).isTrue();
    }

    @Test
    void a_lagging_member_campaigns_also_if_its_attempts_are_slow() {
        electionMillis = 4_000;
        assertThat(LongStream.of(0, 2_000).mapToObj(this::stands)).containsExactly(false, true);
    }
}
