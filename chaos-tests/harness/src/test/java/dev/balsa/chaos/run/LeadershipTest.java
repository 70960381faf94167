package dev.balsa.chaos.run;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Test;

/** Derives leadership changes from the nodes' logs, and whether a fault was active at the time. */
class LeadershipTest {
    private static final String LEADS =
            "%s INFO  [balsa-io-1-1]           d.b.n.r.SlotGroupStateMachine " + "group %s: leads in term %d";
    private static final String HANDED = "2026-12-19T19:01:00.300Z INFO  [balsa-io-1-1]           "
            + "d.b.n.cluster.LeaderBalancer group g1: leadership handed to 10.77.0.2:16379, which is preferred for it";

    @Test
    void a_change_is_known_from_a_handover() {
        List<Leadership> found = Leadership.read(List.of(
                List.of(
                        String.format(Locale.ROOT, LEADS, "2026-12-19T19:00:00.100Z", "g0", 3),
                        "\tat somewhere",
                        HANDED),
                List.of(
                        String.format(Locale.ROOT, LEADS, "2026-12-19T19:01:00.100Z", "g1", 4),
                        String.format(Locale.ROOT, LEADS, "2026-12-19T19:01:00.200Z", "g0", 5))));
        assertThat(found)
                .containsExactly(
                        new Leadership(Instant.parse("2026-12-19T19:00:00.100Z"), 1, "g0", 3, false),
                        new Leadership(Instant.parse("2026-12-19T19:01:00.100Z"), 2, "g1", 4, true),
                        new Leadership(Instant.parse("2026-12-19T19:01:00.200Z"), 2, "g0", 5, false));
    }

    @Test
    void calm_begins_some_time_after_a_fault_and_ends_with_the_next() {
        Instant begin = Instant.parse("2026-12-19T19:00:00Z");
        Calm calm = new Calm(begin);
        assertThat(calm.at(begin.plusSeconds(5))).as("just started").isFalse();
        assertThat(calm.at(begin.plusSeconds(60))).isTrue();
        calm.ends(begin.plusSeconds(50));
        assertThat(calm.at(begin.plusSeconds(40))).isTrue();
        assertThat(calm.at(begin.plusSeconds(60))).isFalse();
        calm.begins(begin.plusSeconds(100));
        assertThat(calm.at(begin.plusSeconds(60))).isFalse();
        assertThat(calm.at(begin.plusSeconds(105))).isFalse();
        assertThat(calm.at(begin.plusSeconds(130))).isTrue();
    }
}
