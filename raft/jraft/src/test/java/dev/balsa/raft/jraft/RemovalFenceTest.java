package dev.balsa.raft.jraft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.raft.Leadership;
import org.junit.jupiter.api.Test;

class RemovalFenceTest {
    private final RemovalFence fence = new RemovalFence();

    @Test
    void a_read_index_needs_the_same_leader_from_start_to_end() {
        assertThat(fence.permitsReadIndex(new Leadership(3, "a", false), 3)).isTrue();
        assertThat(fence.permitsReadIndex(new Leadership(3, "a", false), 4)).isFalse();
        assertThat(fence.permitsReadIndex(new Leadership(3, null, false), 3)).isFalse();
    }

    @Test
    void a_leader_that_is_no_voter_confirms_no_read_in_its_term() {
        fence.onElectedAsNonVoter(3);

        assertThat(fence.permitsReadIndex(new Leadership(3, "a", true), 3)).isFalse();
        assertThat(fence.permitsReadIndex(new Leadership(4, "b", false), 4)).isTrue();
    }

    @Test
    void the_last_voter_first_applies_what_was_committed_when_the_others_left() {
        fence.onJointConfigurationCommitted();
        fence.tick(() -> false, () -> 5);
        fence.tick(() -> true, () -> 7);
        fence.tick(() -> true, () -> 9);

        assertThat(fence.permitsLocalRead(6)).isFalse();
        assertThat(fence.permitsLocalRead(7)).isTrue();
    }

    @Test
    void a_tick_does_not_end_a_change_that_began_during_it() {
        fence.onJointConfigurationCommitted();
        fence.tick(() -> true, () -> {
            fence.onJointConfigurationCommitted();
            return 7;
        });

        assertThat(fence.permitsLocalRead(7)).isFalse();
    }
}
