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
    void identical_queries_share_a_reply_until_it_expires() {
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
    void a_very_large_count_allocates_no_memory() {
        for (int i = 0; i < 1_000; i++) {
            var _ = replies.get("keys " + i, this::ask);
        }
        assertThat(asked).hasSize(1_000);
        assertThat(later).hasSizeLessThan(100);
    }
}
