package dev.balsa.node.replica.keystats;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.node.engine.Keyspace;
import io.netty.channel.DefaultEventLoop;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class KeyCensusTest {
    private static final long SPACE_BYTES = 1L << 30;

    private final DefaultEventLoop loop = new DefaultEventLoop();
    private Keyspace keyspace = new Keyspace(2, SPACE_BYTES);
    private boolean leads = true;
    private final KeyCensus census = new KeyCensus(loop, () -> keyspace, () -> leads, () -> true, () -> 0);

    @AfterEach
    void close() {
        onLoop(() -> {
            census.close();
            keyspace.close();
            return true;
        });
        var _ = loop.shutdownGracefully(0, 0, TimeUnit.SECONDS);
    }

    private <T> T onLoop(Callable<T> work) {
        return loop.submit(work).syncUninterruptibly().getNow();
    }

    private KeyCounts counts() {
        return onLoop(() -> Objects.requireNonNull(census.counts()));
    }

    private void fill(String prefix, int count, int valueBytes) {
        onLoop(() -> {
            byte[] value = "v".repeat(valueBytes).getBytes(StandardCharsets.US_ASCII);
            for (int i = 0; i < count; i++) {
                byte[] key = (prefix + i).getBytes(StandardCharsets.US_ASCII);
                keyspace.database(i % 2).setString(key, 0, key.length, value, 0, value.length, i % 4 == 0 ? 0 : 1);
            }
            census.changed();
            return true;
        });
    }

    private KeyCounts.Prefix prefix(KeyCounts counts, String name) {
        return counts.prefixes().stream()
                .filter(one -> one.name().equals(name))
                .findAny()
                .orElseThrow();
    }

    @Test
    void a_walk_in_slices_gives_what_a_full_count_gives_and_a_part_of_it_about_that() {
        fill("a:", 30_000, 10);
        fill("b:", 10_000, 100);
        fill("c", 1, 100_000);
        Awaitility.await().atMost(Duration.ofSeconds(30)).until(() -> counts().counted() > 4_000);
        KeyCounts early = counts();
        assertThat(prefix(early, "a:").keys()).isBetween(28_000L, 32_000L);
        Awaitility.await().atMost(Duration.ofSeconds(30)).until(() -> counts().counted() == 40_001);
        KeyCounts all = counts();
        long each = onLoop(() -> keyspace.database(0)
                .memoryBytes(keyspace.database(0).find("b:0".getBytes(StandardCharsets.US_ASCII), 0, 3)));
        assertThat(prefix(all, "a:"))
                .extracting(KeyCounts.Prefix::keys, KeyCounts.Prefix::lasting)
                .containsExactly(30_000L, 7_500L);
        assertThat(prefix(all, "b:").bytes()).isBetween(10_000 * (each - 32), 10_000 * (each + 32));
        assertThat(KeyCounts.sum(List.of(all)).largest().getFirst().name()).isEqualTo("c0");
    }

    @Test
    void a_follower_has_no_counts() {
        fill("a:", 10, 10);
        onLoop(() -> leads = false);
        assertThat(onLoop(() -> census.counts() == null)).isTrue();
    }
}
