package dev.balsa.chaos.bug;

import dev.balsa.node.files.Directories;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.ToolProvider;

/**
 * A change of the source that breaks a guarantee, which a test must notice. {@code chaos-tests/planted-bugs.txt} lists
 * them.
 */
public record PlantedBug(String name, List<Patch> patches) {
    private static final String LIST = "chaos-tests/planted-bugs.txt";
    private static final Pattern PATCH = Pattern.compile("(\\S+\\.java)\n((?:[-+] .*\n)+)");
    private static final Pattern ENTRY =
            Pattern.compile("(?m)^(?:(chaos|archive) )?(\\S+): .+\n((?:" + PATCH.pattern() + ")+)");
    private static final Pattern HUNK = Pattern.compile("((?:- .*\n)+)((?:\\+ .*\n)*)");
    private static final Pattern TOKEN = Pattern.compile("\\w+|\\S");

    /** The program that must find a bug. */
    public enum Finder {
        SIMULATION,
        CHAOS,
        ARCHIVE
    }

    /**
     * @param source relative to the checkout
     * @param replacements the wrong text for each correct one, which must occur once in the source
     */
    public record Patch(Path source, Map<String, String> replacements) {
        private static Patch of(MatchResult patch) {
            return new Patch(
                    Path.of(patch.group(1)),
                    HUNK.matcher(patch.group(2))
                            .results()
                            .collect(Collectors.toMap(
                                    hunk -> withoutMarks(hunk.group(1)), hunk -> withoutMarks(hunk.group(2)))));
        }

        private static String withoutMarks(String lines) {
            return lines.lines().map(line -> line.substring(1).strip()).collect(Collectors.joining("\n"));
        }

        /** Returns the source with the bug. White space is ignored, so that the formatter breaks no patch. */
        public String apply() throws IOException {
            String text = Files.readString(checkout().resolve(source));
            for (Map.Entry<String, String> replacement : replacements.entrySet()) {
                Pattern correct = Pattern.compile(TOKEN.matcher(replacement.getKey())
                        .results()
                        .map(token -> Pattern.quote(token.group()))
                        .collect(Collectors.joining("\\s*")));
                if (correct.matcher(text).results().count() != 1) {
                    throw new IOException("cannot plant a bug: " + source + " must contain this exactly once: "
                            + replacement.getKey());
                }
                text = correct.matcher(text).replaceFirst(Matcher.quoteReplacement(replacement.getValue()));
            }
            return text;
        }
    }

    public static List<PlantedBug> all(Finder finder) throws IOException {
        return ENTRY.matcher(Files.readString(checkout().resolve(LIST)))
                .results()
                .filter(entry ->
                        finder.name().equalsIgnoreCase(Objects.requireNonNullElse(entry.group(1), "simulation")))
                .map(entry -> new PlantedBug(
                        entry.group(2),
                        PATCH.matcher(entry.group(3)).results().map(Patch::of).toList()))
                .toList();
    }

    /** @throws IllegalArgumentException if there is no such bug */
    public static PlantedBug named(Finder finder, String name) throws IOException {
        List<PlantedBug> all = all(finder);
        return all.stream()
                .filter(bug -> bug.name.equals(name))
                .findAny()
                .orElseThrow(() -> new IllegalArgumentException("unknown bug '" + name + "'; expected one of "
                        + all.stream().map(PlantedBug::name).collect(Collectors.joining(", "))));
    }

    /** Returns the checkout in which this class was built. */
    public static Path checkout() throws IOException {
        Path code = Path.of(URI.create(PlantedBug.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toString()));
        for (Path directory = code; directory != null; directory = directory.getParent()) {
            if (Files.exists(directory.resolve(LIST))) {
                return directory;
            }
        }
        throw new IOException("planting a bug needs the sources, but " + code + " is not in a checkout");
    }

    /** Compiles the changed sources. Returns their classes by name. */
    public Map<String, byte[]> compile() throws IOException {
        Map<Path, String> sources = new HashMap<>();
        for (Patch patch : patches) {
            sources.put(patch.source, patch.apply());
        }
        return compile(sources);
    }

    /** Compiles texts in the place of source files, against the class path of this process. */
    public static Map<String, byte[]> compile(Map<Path, String> sources) throws IOException {
        Path directory = Files.createTempDirectory("balsa-bug");
        try {
            List<String> arguments = new ArrayList<>(
                    List.of("-g", "-parameters", "-proc:none", "-implicit:none", "-d", directory.toString()));
            for (Map.Entry<Path, String> source : sources.entrySet()) {
                // Two packages may have files of the same name.
                Path file = Files.createTempDirectory(directory, "source")
                        .resolve(source.getKey().getFileName());
                arguments.add(Files.writeString(file, source.getValue()).toString());
            }
            ByteArrayOutputStream messages = new ByteArrayOutputStream();
            if (ToolProvider.getSystemJavaCompiler().run(null, messages, messages, arguments.toArray(String[]::new))
                    != 0) {
                throw new IOException("cannot compile the planted bug: " + messages.toString(Charset.defaultCharset()));
            }
            return classesIn(directory);
        } finally {
            Directories.remove(directory);
        }
    }

    private static Map<String, byte[]> classesIn(Path directory) throws IOException {
        Map<String, byte[]> classes = new HashMap<>();
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file :
                    files.filter(path -> path.toString().endsWith(".class")).toList()) {
                classes.put(
                        directory
                                .relativize(file)
                                .toString()
                                .replaceFirst("\\.class$", "")
                                .replace('/', '.'),
                        Files.readAllBytes(file));
            }
        }
        return classes;
    }
}
