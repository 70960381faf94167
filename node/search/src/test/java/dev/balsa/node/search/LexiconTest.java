package dev.balsa.node.search;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.node.engine.memory.Slabs;
import dev.balsa.node.engine.value.OrderedMap;
import dev.balsa.node.engine.value.ValueSpace;
import dev.balsa.testkit.Seed;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Compares the lexicon with a map of counted references, while numbers are freed and used again. */
class LexiconTest {
    private record Word(int field, String text) {}

    private final Random random = new Random(Seed.of(LexiconTest.class));

    @AutoClose
    private final Slabs slabs = new Slabs(64 << 20, true);

    private final ValueSpace space = new ValueSpace(slabs, slabs::free);
    private final Lexicon lexicon = new Lexicon(space);
    private final Map<Word, Integer> numbers = new HashMap<>();
    private final Map<Word, Integer> counts = new HashMap<>();
    private final List<Word> references = new ArrayList<>();

    private Word word() {
        return new Word(random.nextInt(2), Integer.toString(random.nextInt(1 << random.nextInt(14)), 3));
    }

    private void retain(Word word) {
        int number = lexicon.intern(word.field, word.text);
        lexicon.retain(number);
        assertThat(numbers.computeIfAbsent(word, _ -> number)).isEqualTo(number);
        counts.merge(word, 1, Integer::sum);
        references.add(word);
    }

    private void releaseAny() {
        Collections.swap(references, random.nextInt(references.size()), references.size() - 1);
        Word word = references.removeLast();
        lexicon.release(requireNonNull(numbers.get(word)));
        if (counts.merge(word, -1, Integer::sum) == 0) {
            numbers.remove(word);
        }
    }

    @Test
    void each_referenced_term_has_its_own_number_and_all_memory_returns() {
        for (int size : new int[] {12_000, 500, 9_000, 0, 300}) {
            while (references.size() != size) {
                if (references.isEmpty() || references.size() < size == random.nextInt(5) > 0) {
                    retain(word());
                } else {
                    releaseAny();
                }
                Word any = word();
                assertThat(lexicon.find(any.field, any.text)).isEqualTo(numbers.getOrDefault(any, OrderedMap.ABSENT));
            }
            assertThat(lexicon.size()).isEqualTo(numbers.size());
            assertThat(numbers.values()).doesNotHaveDuplicates();
            numbers.forEach((word, number) -> assertThat(lexicon.text(number)).isEqualTo(word.text));
        }
        while (lexicon.free(7) > 0) {
            assertThat(slabs.usedBytes()).isNotNegative();
        }
        assertThat(slabs.usedBytes() + space.heapBytes()).isZero();
    }
}
