package dev.balsa.node.state;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.testkit.Seed;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class SessionTableTest {
    private static final long MINUTE = 60_000;

    private final SessionTable senders = new SessionTable();

    private static void ran(SessionTable in, long id, long number, String reply, long millis) {
        byte[] bytes = reply.getBytes(ISO_8859_1);
        Objects.requireNonNull(in.find(id)).ran(number, bytes, bytes.length, millis);
    }

    /** Returns the replies that RESUME reports, by sequence number. Key 0 holds the highest forgotten number. */
    private static Map<Long, String> resumed(SessionTable of, long id, long from) {
        Map<Long, String> known = new TreeMap<>();
        long forgotten = of.resume(
                id,
                from,
                0,
                (number, reply) -> known.put(number, reply == null ? "lost" : new String(reply, ISO_8859_1)));
        known.put(0L, Long.toString(forgotten));
        return known;
    }

    @Test
    void a_session_that_has_ended_writes_no_more_and_its_replies_can_be_asked_for_again() {
        assertThat(senders.open(7, 2, 0)).isTrue();
        assertThat(senders.open(7, 2, 0)).isFalse();
        ran(senders, 7, 1, "+OK", 0);
        ran(senders, 7, 2, "+OK", 0);
        ran(senders, 7, 4, "+OK", 0);
        ran(senders, 7, 5, ":1", 0);
        Objects.requireNonNull(senders.find(7)).ran(6, new byte[0], 1 << 20, 0);
        Map<Long, String> known = Map.of(0L, "0", 2L, "+OK", 4L, "+OK", 5L, ":1", 6L, "lost");
        assertThat(resumed(senders, 7, 2)).isEqualTo(known);
        assertThat(senders.find(7)).isNull();
        assertThat(senders.open(7, 2, 0)).isFalse();
        assertThat(resumed(senders, 7, 2)).isEqualTo(known);
        assertThat(resumed(senders, 8, 0)).containsEntry(0L, "-1");
    }

    @Test
    void replies_that_were_received_are_dropped_and_no_others() {
        assertThat(senders.open(7, 2, 0) && senders.open(8, 2, 0)).isTrue();
        Objects.requireNonNull(senders.find(8)).oneAtATime();
        for (int number = 1; number <= 3; number++) {
            ran(senders, 7, number, ":" + number, 0);
            ran(senders, 8, number, ":" + number, 0);
            Objects.requireNonNull(senders.find(7)).acknowledge(1);
        }
        assertThat(resumed(senders, 7, 1)).isEqualTo(Map.of(0L, "1", 2L, ":2", 3L, ":3"));
        assertThat(resumed(senders, 8, 1)).isEqualTo(Map.of(0L, "2", 3L, ":3"));
    }

    @Test
    void the_digest_has_which_writes_have_run_and_not_their_replies() {
        SessionTable other = new SessionTable();
        assertThat(senders.open(7, 2, 0) && other.open(7, 2, 0)).isTrue();
        ran(senders, 7, 1, ":1", 0);
        assertThat(SessionTable.withoutReplies(senders.toBytes()))
                .isNotEqualTo(SessionTable.withoutReplies(other.toBytes()));
        ran(other, 7, 1, ":22", 0);
        assertThat(SessionTable.withoutReplies(senders.toBytes()))
                .isEqualTo(SessionTable.withoutReplies(other.toBytes()));
    }

    @Test
    void a_snapshot_has_all_of_it() {
        Random random = new Random(Seed.of(SessionTableTest.class));
        for (long id = 1; id < 5; id++) {
            senders.open(id, 3, 0);
            for (int number = 1; number < 20_000; number++) {
                ran(senders, id, number, "+" + random.nextInt(3), 0);
            }
            senders.waits(id, Objects.requireNonNull(senders.find(id)), 30_000);
        }
        SessionTable restored = new SessionTable();
        restored.restore(senders.toBytes());
        assertThat(restored.toBytes()).isEqualTo(senders.toBytes());
        assertThat(restored.waitersOf(2)).containsExactly(2L);
        assertThat(restored.waited(2)).isEqualTo(30_000);
        for (long id = 1; id < 5; id++) {
            ran(senders, id, 20_000, ":5", 0);
            ran(restored, id, 20_000, ":5", 0);
            assertThat(resumed(restored, id, 0))
                    .isEqualTo(resumed(senders, id, 0))
                    .containsEntry(20_000L, ":5");
        }
        assertThat(new SessionTable().toBytes()).isEmpty();
    }

    @Test
    void the_newest_replies_are_kept_and_dropped_ones_are_reported() {
        senders.open(7, 2, 0);
        for (int number = 1; number <= 100_000; number++) {
            ran(senders, 7, number, ":" + number, 0);
        }
        Map<Long, String> known = resumed(senders, 7, 0);
        long forgotten = Long.parseLong(known.remove(0L));
        assertThat(known).hasSizeBetween(8_192, 16_384).containsEntry(100_000L, ":100000");
        assertThat(forgotten).isEqualTo(100_000 - known.size());
        assertThat(senders.toBytes()).hasSizeLessThan(1 << 20);
    }

    @Test
    void an_idle_session_expires_when_another_begins() {
        senders.open(1, 2, 0);
        senders.open(2, 2, 0);
        ran(senders, 2, 1, "+OK", 9 * MINUTE);
        senders.open(3, 2, 11 * MINUTE);
        assertThat(senders.find(1)).isNull();
        assertThat(senders.find(2)).isNotNull();
    }
}
