package dev.balsa.proxy.upstream;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class SharedRepliesTest {
    private final List<Runnable> later = new ArrayList<>();
    private final SharedReplies replies = new SharedReplies(later::add);
    private final List<CompletableFuture<byte[]>> asked = new ArrayList<>();

    private CompletableFuture<byte[]> ask() {
        asked.add(new CompletableFuture<>());
        return asked.getLast();
    }

    @Test
    void who_asks_the_same_shares_a_reply_until_it_is_old() {
        CompletableFuture<byte[]> first = replies.get("status", this::ask);
        assertThat(replies.get("status", this::ask)).isSameAs(first);
        assertThat(replies.get("events", this::ask)).isNotSameAs(first);
        assertThat(asked).hasSize(2);
        first.complete(new byte[] {1});
        assertThat(replies.get("status", this::ask)).isSameAs(first);
        later.forEach(Runnable::run);
        assertThat(replies.get("status", this::ask)).isNotSameAs(first).isNotDone();
        assertThat(asked).hasSize(3);
    }

    @Test
    void who_asks_for_very_many_things_takes_no_memory_for_it() {
        for (int i = 0; i < 1_000; i++) {
            var _ = replies.get("keys " + i, this::ask);
        }
        assertThat(asked).hasSize(1_000);
        assertThat(later).hasSizeLessThan(100);
    }
}
