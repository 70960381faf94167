package dev.balsa.chaos.check;

import static dev.balsa.chaos.check.Lines.found;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Values made of pieces {@code [number from blocks]}: valid histories, and an invalid one of each kind. */
class LargeValueTest {
    private static final Checker LARGE = Linearizability.of(new LargeValue());

    @Test
    void pieces_replace_follow_and_cover_each_other() {
        assertThat(found(
                        LARGE,
                        "0 invoke write [7 [1 10]]",
                        "0 ok write [7 [1 10]]",
                        "0 invoke append [7 [2 5]]",
                        "0 ok append [7 [2 5]]",
                        "0 invoke range [7 [4 3 2]]",
                        "0 ok range [7 [4 3 2]]",
                        "1 invoke read [7 nil]",
                        "1 ok read [7 [[1 0 4] [3 0 2] [1 6 4] [2 0 5]]]",
                        "0 invoke delete [7 nil]",
                        "0 ok delete [7 nil]",
                        "0 invoke range [7 [3 4 1]]",
                        "0 ok range [7 [3 4 1]]",
                        "1 invoke read [7 nil]",
                        "1 ok read [7 [[0 0 3] [4 0 1]]]"))
                .isEmpty();
    }

    @Test
    void a_write_of_unknown_outcome_may_come_late_or_never() {
        assertThat(found(
                        LARGE,
                        "0 invoke write [7 [1 10]]",
                        "0 info write [7 [1 10]]",
                        "1 invoke read [7 nil]",
                        "1 ok read [7 []]",
                        "1 invoke read [7 nil]",
                        "1 ok read [7 [[1 0 10]]]"))
                .isEmpty();
        assertThat(found(
                        LARGE,
                        "0 invoke append [7 [1 10]]",
                        "0 info append [7 [1 10]]",
                        "1 invoke read [7 nil]",
                        "1 ok read [7 []]"))
                .isEmpty();
    }

    @Test
    void an_indeterminate_append_that_was_overwritten_still_shifts_later_appends() {
        assertThat(found(
                        LARGE,
                        "0 invoke append [7 [1 2]]",
                        "0 info append [7 [1 2]]",
                        "1 invoke append [7 [2 3]]",
                        "1 ok append [7 [2 3]]",
                        "1 invoke range [7 [0 3 2]]",
                        "1 ok range [7 [0 3 2]]",
                        "1 invoke read [7 nil]",
                        "1 ok read [7 [[3 0 2] [2 0 3]]]"))
                .isEmpty();
    }

    @Test
    void acknowledged_data_is_present_and_intact() {
        String[] written = {"0 invoke write [7 [1 10]]", "0 ok write [7 [1 10]]", "1 invoke read [7 nil]", ""};
        for (String wrong : new String[] {"[]", "[[1 0 9]]", "[[1 0 4] [-1 0 1] [1 5 5]]", "[[1 0 10] [1 0 10]]"}) {
            written[3] = "1 ok read [7 " + wrong + "]";
            assertThat(found(LARGE, written)).as(wrong).containsExactly("not linearizable");
        }
    }
}
