package dev.balsa.node.replica.keystats;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.junit.jupiter.api.Test;

class PrefixTreeTest {
    private final PrefixTree tree = new PrefixTree();

    private void add(String name, long bytes) {
        byte[] text = name.getBytes(StandardCharsets.ISO_8859_1);
        tree.add(text, text.length, bytes, bytes % 2 == 0);
    }

    private Map<String, KeyCounts.Prefix> found() {
        return tree.prefixes().stream().collect(Collectors.toMap(KeyCounts.Prefix::name, Function.identity()));
    }

    @Test
    void a_prefix_ends_with_a_colon_or_with_the_last_sign_before_a_number() {
        for (String name : List.of(
                "app:cart:1",
                "app:cart:2",
                "app:order:1",
                "session-17",
                "my_page/9",
                "plain",
                "a1b2",
                "x.y",
                "a b(1)")) {
            add(name, 10);
        }
        assertThat(found()).containsOnlyKeys("app:", "app:cart:", "app:order:", "session-", "my_page/");
        assertThat(found().get("app:")).isEqualTo(new KeyCounts.Prefix("app:", 3, 30, 3));
        assertThat(tree.keys()).isEqualTo(9);
    }

    @Test
    void a_prefix_with_very_many_children_is_counted_whole_and_exactly() {
        for (int i = 0; i < 500; i++) {
            add("user:" + i + ":cart", 3);
            add("app:cart:" + i, 4);
        }
        assertThat(found()).containsOnlyKeys("user:", "app:", "app:cart:");
        assertThat(found().get("user:")).isEqualTo(new KeyCounts.Prefix("user:", 500, 1_500, 0));
        assertThat(tree.missingBytes()).isZero();
    }

    @Test
    void large_prefixes_stay_among_very_many_within_the_reported_error() {
        for (int i = 0; i < 20_000; i++) {
            add("tenant" + i + ":x", 10);
            add(i % 2 == 0 ? "large:" + i : "tenant7:y" + i, 100);
        }
        Map<String, KeyCounts.Prefix> found = found();
        assertThat(found.size()).isLessThan(5_000);
        assertThat(found.get("large:"))
                .isNotNull()
                .extracting(KeyCounts.Prefix::bytes)
                .isEqualTo(1_000_000L);
        assertThat(found.get("tenant7:"))
                .isNotNull()
                .extracting(KeyCounts.Prefix::bytes, InstanceOfAssertFactories.LONG)
                .isBetween(1_000_010 - tree.missingBytes(), 1_000_010L);
        assertThat(tree.missingBytes()).isPositive().isLessThan(1_000);
        assertThat(tree.bytes()).isEqualTo(20_000 * 110);
    }
}
