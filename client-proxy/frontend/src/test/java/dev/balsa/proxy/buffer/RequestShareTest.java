package dev.balsa.proxy.buffer;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Large requests of many clients take turns for memory; small requests never wait. */
class RequestShareTest {
    private static final long MB = 1 << 20;

    private final RequestMemory memory = new RequestMemory(1024 * MB);

    @Test
    void a_request_without_memory_waits_until_another_is_answered() {
        RequestShare first = new RequestShare(memory);
        RequestShare second = new RequestShare(memory);
        RequestShare third = new RequestShare(memory);
        assertThat(first.covers(128 * MB)).isTrue();
        assertThat(second.covers(60 * MB)).isTrue();
        assertThat(third.covers(10 * MB)).isFalse();
        assertThat(third.waits()).isTrue();
        assertThat(third.covers(MB)).isTrue();
        assertThat(third.covers(10 * MB)).isFalse();
        assertThat(first.isWanted()).isTrue();
        first.end();
        assertThat(third.covers(10 * MB)).isTrue();
        assertThat(third.waits()).isFalse();
    }

    @Test
    void how_long_a_request_may_be_follows_from_the_heap() {
        assertThat(memory.longestBytes()).isEqualTo(128 * MB);
        assertThat(new RequestMemory(512 * MB).longestBytes()).isEqualTo(72 * MB);
        assertThat(new RequestMemory(192 * MB).longestBytes()).isEqualTo(48 * MB);
    }
}
