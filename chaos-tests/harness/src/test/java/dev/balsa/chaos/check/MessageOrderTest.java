package dev.balsa.chaos.check;

import static dev.balsa.chaos.check.Lines.found;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Messages to subscribers: a valid history, and an invalid one of each kind. */
class MessageOrderTest {
    private static final Checker MESSAGES = new MessageOrder();

    @Test
    void two_publishers_may_come_in_any_order() {
        assertThat(found(
                        MESSAGES,
                        published(1, 10),
                        published(2, 11),
                        received(5, "1"),
                        published(3, 10),
                        received(5, "2 3"),
                        received(6, "2 1 3")))
                .isEmpty();
    }

    @Test
    void a_publisher_of_an_unknown_outcome_may_have_been_received() {
        assertThat(found(
                        MESSAGES,
                        "0 invoke publish 1",
                        "0 info publish 1",
                        "1 invoke listen",
                        "1 ok listen {:session 5, :messages [1]}"))
                .isEmpty();
    }

    @Test
    void a_message_comes_once() {
        assertThat(found(MESSAGES, published(1, 10), received(5, "1"), received(5, "1")))
                .containsExactly("duplicate");
        assertThat(found(MESSAGES, published(1, 10), received(5, "1"), received(6, "1")))
                .as("another session")
                .isEmpty();
    }

    @Test
    void one_publishers_messages_keep_their_order() {
        assertThat(found(MESSAGES, published(1, 10), published(2, 10), received(5, "2 1")))
                .containsExactly("out of order");
        assertThat(found(MESSAGES, published(1, 10), published(2, 10), received(5, "2"), received(5, "1")))
                .containsExactly("out of order");
        assertThat(found(MESSAGES, published(1, 0), published(2, 0), received(5, "2 1")))
                .as("by scripts")
                .isEmpty();
    }

    @Test
    void nothing_comes_that_was_not_published() {
        assertThat(found(MESSAGES, received(5, "1"))).containsExactly("unexpected");
        assertThat(found(
                        MESSAGES,
                        "0 invoke publish 1",
                        "0 fail publish 1",
                        "1 invoke listen",
                        "1 ok listen {:session 5, :messages [1]}"))
                .containsExactly("unexpected");
        assertThat(found(MESSAGES, received(5, "1"), published(1, 10))).containsExactly("unexpected");
    }

    @Test
    void messages_published_during_a_subscription_arrive() {
        String[] lost = {
            "1@1 invoke listen",
            "1@2 ok listen {:session 5, :messages []}",
            "0@10 invoke publish 1",
            "0@11 ok publish [1 10]",
            "1@8000 invoke listen",
            "1@8001 ok listen {:session 5, :messages []}"
        };
        assertThat(found(MESSAGES, lost)).containsExactly("lost");
        assertThat(found(
                        MESSAGES,
                        insert(lost, 6, "1@8002 invoke listen", "1@8003 ok listen {:session 5, :messages [1]}")))
                .containsExactly("late");
        assertThat(found(
                        MESSAGES,
                        "1@1 invoke listen",
                        "1@2 ok listen {:session 5, :messages []}",
                        "0@10 invoke publish 1",
                        "0@11 ok publish [1 10]",
                        "1@8000 invoke listen",
                        "1@8001 ok listen {:session 5, :messages [1]}"))
                .as("the subscriber did not read meanwhile")
                .isEmpty();
        assertThat(found(MESSAGES, insert(lost, 4, "n@600 info kill", "n@700 info heal-kill")))
                .as("a fault is no excuse")
                .containsExactly("lost");
        assertThat(found(MESSAGES, insert(lost, 4, "n@600 info kill", "n@700 info heal-kill", "n@7000 info heal-kill")))
                .as("the session ended before the message had to arrive")
                .isEmpty();
    }

    @Test
    void a_message_that_a_later_one_of_its_publisher_has_passed_is_lost_even_during_a_fault() {
        assertThat(found(
                        MESSAGES, received(5, ""), "n info kill", published(1, 10), published(2, 10), received(5, "2")))
                .containsExactly("lost");
    }

    @Test
    void a_power_failure_excuses_a_gap_only_if_the_session_ends_soon() {
        String[] gap = {
            "1@1 invoke listen",
            "1@2 ok listen {:session 5, :messages []}",
            "0@10 invoke publish 1",
            "0@11 ok publish [1 10]",
            "n@12 info power-all",
            "0@20 invoke publish 2",
            "0@21 ok publish [2 10]",
            "1@30 invoke listen",
            "1@31 ok listen {:session 5, :messages [2]}"
        };
        assertThat(found(MESSAGES, gap)).isEmpty();
        assertThat(found(
                        MESSAGES,
                        insert(gap, gap.length, "1@8000 invoke listen", "1@8001 ok listen {:session 5, :messages []}")))
                .containsExactly("lost");
    }

    private static String published(int message, int session) {
        return "0 invoke publish " + message + "\n0 ok publish [" + message + " " + session + "]";
    }

    private static String received(int session, String messages) {
        return "1 invoke listen\n1 ok listen {:session " + session + ", :messages [" + messages + "]}";
    }

    private static String[] insert(String[] lines, int at, String... more) {
        List<String> all = new ArrayList<>(List.of(lines));
        all.addAll(at, List.of(more));
        return all.toArray(String[]::new);
    }
}
