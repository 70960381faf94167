package dev.balsa.chaos.docs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.platform.commons.support.AnnotationSupport.isAnnotated;

import dev.balsa.testkit.GeneratedPage;
import dev.balsa.testkit.Nightly;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.platform.commons.annotation.Testable;
import org.junit.platform.commons.support.ReflectionSupport;

/** Each row of the fault table on the guarantees page has tests that run for every commit. */
class FaultTableTest {
    /** A class, optionally with the beginning of a method's name. */
    private static final Pattern TEST = Pattern.compile("`(\\w+Test)#?(\\w*)\\*?`");

    static List<String> rows() throws IOException {
        return rowsOf("docs/development/evidence.md");
    }

    private static List<String> rowsOf(String page) throws IOException {
        return Files.readAllLines(GeneratedPage.root().resolve(page)).stream()
                .dropWhile(line -> !line.startsWith("| Fault |"))
                .takeWhile(line -> line.startsWith("|"))
                .skip(2)
                .toList();
    }

    private static Class<?> find(String name) {
        return ReflectionSupport.findAllClassesInPackage(
                        "dev.balsa.chaos", _ -> true, found -> found.endsWith("." + name))
                .getFirst();
    }

    private static List<String> faultsOf(List<String> rows) {
        return rows.stream().map(row -> row.substring(0, row.indexOf('|', 1))).toList();
    }

    @Test
    void every_fault_of_the_guarantees_has_evidence() throws IOException {
        assertThat(faultsOf(rows())).isNotEmpty().isEqualTo(faultsOf(rowsOf("docs/guarantees.md")));
    }

    @ParameterizedTest
    @MethodSource("rows")
    void the_tests_of_a_fault_are_not_left_to_the_long_tier(String row) {
        List<MatchResult> tests = TEST.matcher(row).results().toList();
        assertThat(tests).as("the tests of %s", row).isNotEmpty();
        for (MatchResult test : tests) {
            Class<?> type = find(test.group(1));
            assertThat(isAnnotated(type, Nightly.class))
                    .as("%s is nightly", test.group())
                    .isFalse();
            assertThat(type.getDeclaredMethods())
                    .as("a test of %s that is not nightly", test.group())
                    .anyMatch(method -> method.getName().startsWith(test.group(2))
                            && isAnnotated(method, Testable.class)
                            && !isAnnotated(method, Nightly.class));
        }
    }
}
