package dev.balsa.proxy.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.proto.resp.Args;
import dev.balsa.proxy.buffer.ClientHeap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class WatchedKeysTest {
    private static final int MANY = 65_000;

    private final ClientHeap heap = new ClientHeap();
    private final WatchedKeys watched = new WatchedKeys(heap.watchedKeys);

    /** The timeout separates a fraction of a second from the minutes of a quadratic search. */
    @Test
    @Timeout(value = 15, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void many_keys_are_watched_quickly_in_one_command_or_in_many() {
        watch(
                0,
                0,
                IntStream.range(0, 2 * MANY).mapToObj(i -> "key:" + i % MANY).toArray(String[]::new));
        assertThat(watched.size()).isEqualTo(MANY);

        watched.clear();
        for (int i = 0; i < 2 * MANY; i++) {
            assertThat(watched.anyOutside(1)).isFalse();
            watch(0, 1, "key:" + i % MANY);
        }
        assertThat(watched.size()).isEqualTo(MANY);

        watch(1, 0, "key:0");
        assertThat(watched.size()).isEqualTo(MANY + 1);
        assertThat(watched.anyOutside(1)).isTrue();
        assertThat(watched.group()).isEqualTo(1);
    }

    @Test
    void watched_keys_take_heap_from_the_request_until_they_are_cleared() {
        watch(0, 0, "a", "b");
        long marked = heap.bytes();
        assertThat(watched.ask(0, Args.of("WATCH", "b", "c"), 0)).isNotNull();
        assertThat(heap.bytes()).isPositive().isEqualTo(marked / 2 * 3);

        heap.watchedKeys.add(heap.watchedKeys.limitBytes());
        assertThat(watched.refusal(Args.of("WATCH", "d"))).startsWith("OOM the watched keys of this process");
        long full = heap.bytes();
        watched.clear();
        assertThat(full - heap.bytes()).isEqualTo(marked / 2 * 3);
    }

    @Test
    void a_closed_connection_takes_no_heap_even_if_its_reply_is_lost() {
        watch(0, 0, "a");
        assertThat(watched.ask(0, Args.of("WATCH", "b"), 0)).isNotNull();
        watched.close();
        assertThat(heap.bytes()).isZero();

        watch(0, 1, "c");
        assertThat(heap.bytes()).isZero();
    }

    private void watch(int database, int group, String... keys) {
        Args command =
                Args.of(Stream.concat(Stream.of("WATCH"), Stream.of(keys)).toArray(String[]::new));
        if (watched.ask(database, command, group) != null) {
            watched.marked(new String[0]);
        }
    }
}
