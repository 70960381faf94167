package dev.balsa.node.cli.data;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.balsa.proto.internal.FeedListing;
import dev.balsa.testkit.Seed;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The ordering rule of the change feed, and the state file. */
class FeedPositionsTest {
    private static final String GROUP = "balsa:feed:group:";

    /** Key k moves from group 0 to 1, to 2 and back to 0, while key j moves from group 0 to 2 and then to 1. */
    private static final Map<String, List<String>> FEEDS = Map.of(
            GROUP + 0,
                    List.of(
                            "1-1 SET k 1",
                            "1-2 SET j 1",
                            "2-1 DEPARTED 1 5",
                            "3-1 SET j 2",
                            "4-1 DEPARTED 2 6",
                            "5-1 ARRIVED 2 8",
                            "5-2 SET k 5"),
            GROUP + 1,
                    List.of(
                            "1-1 ARRIVED 0 5",
                            "2-1 SET k 2",
                            "3-1 SET k 3",
                            "4-1 DEPARTED 2 3",
                            "5-1 ARRIVED 2 9",
                            "6-1 SET j 4"),
            GROUP + 2,
                    List.of(
                            "1-1 ARRIVED 0 6",
                            "1-2 ARRIVED 1 3",
                            "1-3 SET k 4",
                            "2-1 DEPARTED 0 8",
                            "3-1 SET j 3",
                            "4-1 DEPARTED 1 9"));

    private static FeedChange change(String line) {
        String[] words =
                line.replaceAll("(ARRIVED|DEPARTED) ", "BALSA $1 " + GROUP).split(" ", -1);
        return new FeedChange(
                words[0],
                0,
                0,
                "",
                Stream.of(words)
                        .skip(1)
                        .map(word -> word.getBytes(StandardCharsets.US_ASCII))
                        .toList());
    }

    private static FeedListing listed(int group, String alias, long lastChanged, String end) {
        return new FeedListing(GROUP + group, end, 0, lastChanged, alias, false);
    }

    private static FeedPositions parse(String... lines) {
        return FeedPositions.parse(List.of(lines), "state");
    }

    @Test
    void the_changes_of_a_key_come_once_and_in_order_in_any_schedule_and_across_restarts() {
        Random random = new Random(Seed.of(FeedPositionsTest.class));
        for (int schedule = 0; schedule < 200; schedule++) {
            FeedPositions positions = parse(GROUP + "0 1-0");
            StringBuilder seen = new StringBuilder();
            for (int step = 0; seen.length() < 18 && step < 10_000; step++) {
                if (random.nextInt(4) == 0) {
                    positions = FeedPositions.parse(positions.lines(), "state");
                }
                FeedPositions.Feed feed =
                        positions.all().get(random.nextInt(positions.all().size()));
                List<FeedChange> unread = Objects.requireNonNull(FEEDS.get(feed.key())).stream()
                        .map(FeedPositionsTest::change)
                        .filter(change -> change.id().compareTo(feed.id()) > 0)
                        .limit(2 + random.nextInt(4))
                        .toList();
                if (positions.isReadable(feed)) {
                    positions.advance(feed, unread).forEach(change -> seen.append(change.word(1) + change.word(2)));
                }
            }
            assertThat(seen.toString().replaceAll("j.", "")).isEqualTo("k1k2k3k4k5");
            assertThat(seen.toString().replaceAll("k.", "")).isEqualTo("j1j2j3j4");
        }
    }

    @Test
    void the_released_state_file_keeps_its_form_until_slots_depart() {
        FeedPositions positions = parse("balsa:feed:{0} 7-1");
        positions.adopt(List.of(listed(0, "balsa:feed:{0}", 9, "10-0"), listed(1, "", 3, "4-0")));
        FeedPositions.Feed feed = positions.all().getFirst();
        assertThat(feed.key()).isEqualTo(GROUP + 0);
        assertThat(positions.lines()).containsExactly("balsa:feed:{0} 7-1");
        assertThat(positions.advance(feed, List.of(change("9-1 DEPARTED 1 5")))).isEmpty();
        assertThat(positions.lines()).containsExactly(GROUP + "0 9-1 5", GROUP + "1 0-0");
        assertThat(feed.name()).isEqualTo("balsa:feed:{0}");
    }

    @Test
    void a_position_skips_only_entries_without_changes() {
        FeedPositions positions = parse(GROUP + "0 7-1", GROUP + "1 7-0");
        positions.adopt(List.of(listed(0, "", 7, "20-0"), listed(1, "", 7, "20-0")));
        assertThat(positions.lines()).containsExactly(GROUP + "0 20-0", GROUP + "1 7-0");
    }

    @Test
    void a_removed_feed_is_read_again_when_another_waits_for_it() {
        FeedPositions positions = parse(GROUP + "0 4-1", GROUP + "2 1-3");
        FeedPositions.Feed removed = positions.all().getLast();
        removed.markRemoved();
        assertThat(positions.isReadable(removed)).isFalse();
        assertThat(positions.advance(positions.all().getFirst(), List.of(change("5-1 ARRIVED 2 8"))))
                .isEmpty();
        assertThat(positions.isReadable(removed)).isTrue();
    }

    @Test
    void an_unknown_feed_or_a_damaged_file_is_an_error() {
        assertThatThrownBy(() -> parse("balsa:feed:{2} 7-1").adopt(List.of(listed(0, "balsa:feed:{0}", 0, "1-0"))))
                .hasMessageContaining("no longer has the feed balsa:feed:{2}");
        assertThatThrownBy(() -> parse("balsa:feed:{0} x")).hasMessageContaining("is not a feed state file");
    }
}
