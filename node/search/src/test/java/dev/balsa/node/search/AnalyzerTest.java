package dev.balsa.node.search;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.proto.search.IndexDefinition;
import dev.balsa.proto.search.Letters;
import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.ClassFile;
import java.lang.classfile.constantpool.PoolEntry;
import java.lang.classfile.constantpool.StringEntry;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.zip.CRC32;
import org.apache.commons.codec.language.DoubleMetaphone;
import org.junit.jupiter.api.Test;

/**
 * Other stems or sounds need a new cluster version, because replicas of two releases must find the same documents. The
 * words consist of the affixes in the code of each algorithm, so they reach its rules, including any new ones.
 */
class AnalyzerTest {
    private static final int WORDS = 20_000;
    private static final int AFFIXES_MAX = 4;

    private final Analyzer analyzer = new Analyzer();

    @Test
    void an_upgrade_of_lucene_changes_no_stem() throws IOException {
        Map<String, Long> checksums = new TreeMap<>();
        for (String language : IndexDefinition.LANGUAGES) {
            List<String> affixes = affixes(Analyzer.stemmer(language).getClass());
            checksums.put(language, checksum(affixes, word -> analyzer.stem(word, language)));
        }
        assertThat(checksums.toString()).isEqualToIgnoringWhitespace("""
                {arabic=738903734, armenian=24562344, basque=3424628614, catalan=4204448790, danish=3761900339,
                dutch=3738224382, english=1318683095, finnish=1462021385, french=2531463029, german=3362676782,
                greek=2472508553, hindi=4257447056, hungarian=1989081967, indonesian=3541582287, irish=1067226933,
                italian=1697599062, lithuanian=663712458, nepali=531758109, norwegian=2463189330,
                portuguese=3887228226, romanian=671629829, russian=1220547377, serbian=1512087405,
                spanish=2311944452, swedish=3626653974, tamil=645491556, turkish=4002663585, yiddish=2256070702}
                """);
    }

    @Test
    void an_upgrade_of_commons_codec_changes_no_sound() throws IOException {
        assertThat(checksum(affixes(DoubleMetaphone.class), analyzer::sound)).isEqualTo(1_846_833_246L);
    }

    /** Returns the string constants of a class that could be parts of words, and their letters. */
    private static List<String> affixes(Class<?> algorithm) throws IOException {
        TreeSet<String> affixes = new TreeSet<>(List.of("a", "e", "i", "o", "u", "b", "t"));
        try (InputStream in = algorithm.getResourceAsStream(algorithm.getSimpleName() + ".class")) {
            for (PoolEntry entry : ClassFile.of()
                    .parse(Objects.requireNonNull(in).readAllBytes())
                    .constantPool()) {
                if (entry instanceof StringEntry constant
                        && constant.stringValue().matches("[\\p{L}\\p{M}']+")) {
                    affixes.add(constant.stringValue());
                    constant.stringValue().codePoints().forEach(c -> affixes.add(Character.toString(c)));
                }
            }
        }
        return List.copyOf(affixes);
    }

    private static long checksum(List<String> affixes, UnaryOperator<String> algorithm) {
        // The seed is part of the checksum, and the sequence of this generator is specified.
        Random random = new Random(1);
        CRC32 checksum = new CRC32();
        int changed = 0;
        for (int i = 0; i < WORDS; i++) {
            StringBuilder letters = new StringBuilder();
            for (int left = 1 + random.nextInt(AFFIXES_MAX); left > 0; left--) {
                letters.append(affixes.get(random.nextInt(affixes.size())));
            }
            String word = Letters.encode(letters.toString());
            String result = algorithm.apply(word);
            changed += result.equals(word) ? 0 : 1;
            checksum.update(Letters.bytes(result + " "));
        }
        assertThat(changed).as("words that a rule has changed").isGreaterThan(WORDS / 20);
        return checksum.getValue();
    }
}
