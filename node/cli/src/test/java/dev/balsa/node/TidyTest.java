package dev.balsa.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/**
 * Checks every file of the repository against project rules that no compiler enforces. Each message gives the location,
 * the rule and its reason.
 */
class TidyTest {
    private static final Set<String> SKIPPED = Set.of("target", ".git", ".idea", ".vscode", ".balsa", "node_modules");
    private static final Set<String> TEXTS =
            Set.of("java", "xml", "md", "proto", "flags", "conf", "properties", "yml", "yaml", "sh");
    private static final Pattern WEAK_NAME = Pattern.compile(".*(Impl|Utils?|Helper|Manager)\\.java");
    private static final Pattern LATER = Pattern.compile("\\b(TO" + "DO|FIX" + "ME|XX" + "X)\\b");
    private static final Pattern POM_VERSION = Pattern.compile("<version>(?!\\$\\{)[^<]*</version>");

    private final Path root = root();
    private final List<String> complaints = new ArrayList<>();

    @Test
    void no_file_has_tabs_or_deferred_work() throws IOException {
        for (Path file : files()) {
            List<String> lines = lines(file);
            for (int i = 0; i < lines.size(); i++) {
                checkLine(file, i + 1, lines.get(i));
            }
        }
        assertThat(complaints).isEmpty();
    }

    private void checkLine(Path file, int number, String line) {
        if (line.indexOf('\t') >= 0) {
            complain(file, number, "has a tab", "tabs look different to everyone: indent by spaces");
        }
        if (LATER.matcher(line).find()) {
            complain(
                    file,
                    number,
                    "puts something off",
                    "what is not done is no part of the code: do it, or leave it out");
        }
    }

    /** Matches {@code directory/Class} in Markdown, with an ellipsis for intermediate directories. */
    private static final Pattern NAMED_CLASS = Pattern.compile("`((?:[a-z-]+/(?:…/)?)+[A-Z]\\w+)(?:\\.java)?`");

    @Test
    void pages_name_classes_that_are_there() throws IOException {
        List<String> classes =
                files().stream().filter(TidyTest::isJava).map(Path::toString).toList();
        for (Path file : files()) {
            String text = file.toString().endsWith(".md") ? String.join("\n", lines(file)) : "";
            for (Matcher named = NAMED_CLASS.matcher(text); named.find(); ) {
                Pattern path = Pattern.compile(".*/" + named.group(1).replace("…/", "(.*/)?") + "\\.java");
                if (classes.stream().noneMatch(name -> path.matcher(name).matches())) {
                    complain(file, 1, "names " + named.group(1) + ", which is not there", "a reader looks for it");
                }
            }
        }
        assertThat(complaints).isEmpty();
    }

    @Test
    void file_names_say_what_a_class_is() throws IOException {
        for (Path file : files()) {
            if (WEAK_NAME.matcher(String.valueOf(file.getFileName())).matches()) {
                complain(
                        file,
                        1,
                        "is named by its kind",
                        "Impl, Util, Helper, Manager say nothing: name it by the field's word");
            }
        }
        assertThat(complaints).isEmpty();
    }

    @Test
    void every_package_says_what_it_is_and_is_null_marked() throws IOException {
        Map<Path, Boolean> packages = new TreeMap<>();
        for (Path file : files()) {
            if (isJava(file) && file.toString().contains("src/main/java")) {
                packages.putIfAbsent(file.getParent(), Files.exists(file.resolveSibling("package-info.java")));
            }
        }
        for (Map.Entry<Path, Boolean> entry : packages.entrySet()) {
            Path info = entry.getKey().resolve("package-info.java");
            String text = entry.getValue() ? Files.readString(info) : "";
            if (!text.contains("@NullMarked")
                    || !Pattern.compile("/\\*\\*\\s*\\**\\s*\\S.*?\\.\\s", Pattern.DOTALL)
                            .matcher(text)
                            .find()) {
                complain(
                        info,
                        1,
                        "needs @NullMarked and a first sentence",
                        "without the one nulls go unchecked, without the other a reader is lost");
            }
        }
        assertThat(packages).isNotEmpty();
        assertThat(complaints).isEmpty();
    }

    @Test
    void versions_stand_in_the_root_pom_only() throws IOException {
        for (Path file : files()) {
            if (!file.getFileName().toString().equals("pom.xml") || root.equals(file.getParent())) {
                continue;
            }
            List<String> lines = lines(file);
            for (int i = 0; i < lines.size(); i++) {
                boolean ours = lines.get(i).contains("<artifactId>balsa</artifactId>");
                if (!ours && POM_VERSION.matcher(lines.get(i)).find()) {
                    complain(file, i + 1, "names a version", "one place to look at and to change: the root pom.xml");
                }
            }
        }
        assertThat(complaints).isEmpty();
    }

    private void complain(Path file, int line, String what, String why) {
        complaints.add(root.relativize(file) + ":" + line + " " + what + " (" + why + ")");
    }

    private static boolean isJava(Path file) {
        return file.toString().endsWith(".java");
    }

    private static List<String> lines(Path file) throws IOException {
        return Files.readAllLines(file, StandardCharsets.UTF_8);
    }

    private List<Path> files() throws IOException {
        List<Path> files = new ArrayList<>();
        Files.walkFileTree(root, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult preVisitDirectory(Path directory, BasicFileAttributes attributes) {
                return SKIPPED.contains(String.valueOf(directory.getFileName()))
                        ? FileVisitResult.SKIP_SUBTREE
                        : FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                String name = String.valueOf(file.getFileName());
                if (TEXTS.contains(name.substring(name.lastIndexOf('.') + 1))) {
                    files.add(file);
                }
                return FileVisitResult.CONTINUE;
            }
        });
        return files;
    }

    private static Path root() {
        Path at = Path.of("").toAbsolutePath();
        while (at != null && !(Files.exists(at.resolve("pom.xml")) && Files.exists(at.resolve("proto/pom.xml")))) {
            at = at.getParent();
        }
        if (at == null) {
            throw new IllegalStateException("not run inside the repository");
        }
        return at;
    }
}
