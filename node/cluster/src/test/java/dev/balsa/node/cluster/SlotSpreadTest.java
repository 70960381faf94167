package dev.balsa.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.proto.slot.Slots;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SlotSpreadTest {
    private final TreeMap<Integer, BitSet> held = new TreeMap<>();

    private void hold(int group, String slots) {
        held.put(group, Slots.parse(slots));
    }

    private BitSet slots(int group) {
        return Objects.requireNonNull(held.get(group));
    }

    private int move(int... staying) {
        int moved = 0;
        for (SlotSpread.Move move :
                SlotSpread.of(held, IntStream.of(staying).boxed().toList())) {
            assertThat(move.slots().isEmpty()).isFalse();
            slots(move.source()).andNot(move.slots());
            slots(move.target()).or(move.slots());
            moved += move.slots().cardinality();
        }
        return moved;
    }

    @Test
    void each_group_gets_its_share_and_nothing_moves_twice() {
        hold(0, "0-16383");
        hold(1, "");
        hold(5, "");
        assertThat(move(0, 1, 5)).isEqualTo(10_922);
        assertThat(held.values())
                .containsExactly(Slots.parse("0-5461"), Slots.parse("5462-10922"), Slots.parse("10923-16383"));
        assertThat(move(0, 1, 5)).isZero();
    }

    @Test
    void groups_that_do_not_stay_give_everything_away() {
        hold(0, "0-5460");
        hold(1, "5461-10922");
        hold(2, "10923-16383");
        assertThat(move(0, 1)).isEqualTo(5_461);
        assertThat(held.values().stream().map(BitSet::cardinality)).isEqualTo(List.of(8_192, 8_192, 0));
        assertThat(move(0)).isEqualTo(8_192);
        assertThat(slots(0).cardinality()).isEqualTo(Slots.COUNT);
    }
}
