package dev.balsa.node.docs;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Checks the links of the manual, and the vocabulary of the manual, the messages and the comments. */
class ManualTest {
    private static final Pattern LINK = Pattern.compile("]\\((?!https?:)([^)#]*)(?:#([^)]*))?\\)");
    private static final Pattern PAGE_NAME = Pattern.compile("\\bdocs/[a-z/-]+\\.md");
    /** Words for which the field has a standard term. Names on the wire are in capitals and do not match. */
    private static final Pattern PRIVATE_WORD = Pattern.compile("(?<![\\w-])([Ww]hoever|anew|[Hh]ears|"
            + "(stands?|stood) still|(?<![Ii]n )[Ff]ronts?(?! of)|[Ss]tewards?|[Ww]ish(es|ed)?|[Ll]oans?|"
            + "[Ll]end(s|ers?)?|lent|[Bb]orrow(s|ed)?|[Ff]ound(ed|ing|ers?)|[Mm]end(s|ed|ing)|[Oo]nlookers?|"
            + "[Tt]akeover|[Hh]and(s|ed)? over|[Pp]atience|first group|[Pp]lain clients?|cluster level|"
            + "[Nn]obody|[Ss]omebody|[Ee]verybody|[Aa]nybody)(?![\\w-])");
    /** Literals whose bytes were released: a name on the wire, and replies to internal commands. */
    private static final Set<String> RELEASED =
            Set.of("\"balsa front\"", "\"malformed loan\"", "\"TRYAGAIN the keys are lent\"");

    private final List<String> complaints = new ArrayList<>();

    /** Returns the anchor that GitHub gives a heading. */
    static String anchor(String heading) {
        return heading.toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9 _-]", "").replace(' ', '-');
    }

    @Test
    void every_link_has_a_target_and_every_page_is_linked() throws IOException {
        Set<Path> linked = new HashSet<>();
        for (Path page : Sources.files(".*\\.md")) {
            for (Matcher link = LINK.matcher(Files.readString(page)); link.find(); ) {
                Path target = link.group(1).isEmpty()
                        ? page
                        : page.resolveSibling(link.group(1)).normalize();
                if (!Files.exists(target)
                        || link.group(2) != null && !anchors(target).contains(link.group(2))) {
                    complain(page, link.group());
                } else if (!target.equals(page)) {
                    linked.add(target);
                }
            }
        }
        assertThat(complaints).isEmpty();
        assertThat(linked).containsAll(Sources.files("docs/.*"));
    }

    private static List<String> anchors(Path page) throws IOException {
        return Files.readString(page)
                .replaceAll("(?s)```.*?```", "")
                .lines()
                .filter(line -> line.startsWith("#"))
                .map(line -> anchor(line.replaceFirst("#+ ", "")))
                .toList();
    }

    @Test
    void pages_that_the_source_names_exist() throws IOException {
        for (Path file : Sources.files(".*\\.(java|xml|ya?ml|conf|py)")) {
            PAGE_NAME
                    .matcher(Files.readString(file))
                    .results()
                    .filter(name -> !Files.exists(Sources.ROOT.resolve(name.group())))
                    .forEach(name -> complain(file, name.group()));
        }
        assertThat(complaints).isEmpty();
    }

    @Test
    void tests_that_the_manual_names_exist() throws IOException {
        Set<String> tests = Sources.files(".*Test\\.java").stream()
                .map(file -> String.valueOf(file.getFileName()))
                .collect(Collectors.toSet());
        for (Path page : Sources.files(".*\\.md")) {
            Pattern.compile("`([A-Z]\\w+Test)`")
                    .matcher(Files.readString(page))
                    .results()
                    .filter(name -> !tests.contains(name.group(1) + ".java"))
                    .forEach(name -> complain(page, name.group()));
        }
        assertThat(complaints).isEmpty();
    }

    @Test
    void the_manual_uses_standard_terms() throws IOException {
        for (Path page : Sources.files(".*\\.md")) {
            // The changelog documents the aliases.
            checkWords(page, Files.readString(page).replaceAll("(?s)\\| Kind \\| Name \\| Alias \\|.*?\n\n", ""));
        }
        assertThat(complaints).isEmpty();
    }

    @Test
    void messages_and_comments_use_standard_terms() throws IOException {
        for (Path file : Sources.files(".*/src/main/.*\\.java")) {
            for (String text : Sources.texts(file)) {
                if (text.contains(" ") && !RELEASED.contains(text)) {
                    checkWords(file, text);
                }
            }
        }
        assertThat(complaints).isEmpty();
    }

    private void checkWords(Path file, String text) {
        PRIVATE_WORD.matcher(text).results().forEach(word -> complain(file, word.group()));
    }

    private void complain(Path file, String text) {
        complaints.add(Sources.ROOT.relativize(file) + ": " + text);
    }
}
