package dev.balsa.node.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class UndeclaredKeyUsesTest {

    private static final long DAY_MILLIS = 86_400_000;

    private final UndeclaredKeyUses uses = new UndeclaredKeyUses();

    @Test
    void any_key_survives_a_snapshot() {
        for (int first = 0; first < 256; first++) {
            uses.record("f" + first, new byte[] {(byte) first, ' ', (byte) first}, first);
            uses.record("empty", new byte[0], first);
            UndeclaredKeyUses restored = new UndeclaredKeyUses();

            restored.restore(uses.toBytes());

            assertThat(restored.recent(first)).hasSize(Math.min(first + 2, 64)).isEqualTo(uses.recent(first));
        }
    }

    @Test
    void a_script_is_trusted_until_it_uses_an_undeclared_key() {
        uses.trust("a");
        uses.trust("b");
        uses.record("b", new byte[0], 0);
        uses.trust("b");
        UndeclaredKeyUses restored = new UndeclaredKeyUses();

        restored.restore(uses.toBytes());

        assertThat(List.of("a", "b", "c")).filteredOn(restored::isTrusted).containsExactly("a");
    }

    @Test
    void a_use_lapses_after_a_week() {
        uses.record("old", new byte[] {'a'}, 0);
        uses.record("new", new byte[] {'a'}, DAY_MILLIS);

        assertThat(uses.recent(7 * DAY_MILLIS))
                .extracting(UndeclaredKeyUses.Use::script)
                .containsExactly("new");
    }
}
