package dev.balsa.node.search;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.testkit.Seed;
import java.util.BitSet;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class DocumentSetTest {
    private final Random random = new Random(Seed.of(DocumentSetTest.class));

    private BitSet someBelow(int end) {
        double density = Math.pow(random.nextDouble(), 3);
        BitSet numbers = new BitSet();
        IntStream.range(0, end).filter(_ -> random.nextDouble() < density).forEach(numbers::set);
        return numbers;
    }

    private static DocumentSet within(DocumentSet all, BitSet numbers) {
        DocumentSet set = all.none();
        numbers.stream().forEach(set::add);
        return set;
    }

    private static void assertHolds(DocumentSet set, BitSet expected) {
        int[] documents = expected.stream().toArray();
        assertThat(IntStream.iterate(set.next(0), next -> next >= 0, next -> set.next(next + 1))
                        .toArray())
                .isEqualTo(documents);
        assertThat(set.count()).isEqualTo(documents.length);
        DocumentSet.Ranks ranks = set.new Ranks();
        for (int rank = 0; rank < documents.length; rank++) {
            assertThat(ranks.of(documents[rank])).isEqualTo(rank);
            assertThat(ranks.document(rank)).isEqualTo(documents[rank]);
        }
    }

    @Test
    void the_operations_are_those_of_a_bit_set() {
        for (int round = 0; round < 300; round++) {
            int end = Math.max(0, Long.SIZE * random.nextInt(6) + random.nextInt(-1, 2));
            BitSet every = new BitSet();
            every.set(0, end);
            DocumentSet all = DocumentSet.of(every);
            BitSet a = someBelow(end);
            BitSet b = someBelow(end);
            DocumentSet first = within(all, a);
            DocumentSet second = within(all, b);
            assertHolds(first, a);
            assertThat(first.has(end + Long.SIZE)).isFalse();

            BitSet both = (BitSet) a.clone();
            both.and(b);
            assertHolds(first.and(second), both);
            assertThat(first.hasAll(second)).isEqualTo(both.equals(b));

            first.addDifference(all, second);
            every.andNot(b);
            a.or(every);
            assertHolds(first, a);
        }
    }
}
