package dev.balsa.chaos.simulation;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import javax.tools.ToolProvider;

/**
 * A change of one source file that breaks a guarantee, which the simulation must notice. The file
 * {@code chaos-tests/planted-bugs.txt} of a checkout lists them.
 *
 * @param source relative to the checkout
 * @param replacements the wrong text for each correct one, which must occur once in the source
 */
record PlantedBug(String name, String description, Path source, Map<String, String> replacements) {
    private static final Pattern ENTRY = Pattern.compile("(?m)^(\\S+): (.+)\n(\\S+\\.java)\n((?:[-+] .*\n)+)");
    private static final Pattern HUNK = Pattern.compile("((?:- .*\n)+)((?:\\+ .*\n)*)");

    static List<PlantedBug> all(Path checkout) throws IOException {
        return ENTRY.matcher(Files.readString(checkout.resolve("chaos-tests/planted-bugs.txt")))
                .results()
                .map(entry -> new PlantedBug(
                        entry.group(1),
                        entry.group(2),
                        Path.of(entry.group(3)),
                        HUNK.matcher(entry.group(4))
                                .results()
                                .collect(Collectors.toMap(
                                        hunk -> withoutMarks(hunk.group(1)), hunk -> withoutMarks(hunk.group(2))))))
                .toList();
    }

    private static String withoutMarks(String lines) {
        return lines.lines().map(line -> line.substring(1).strip()).collect(Collectors.joining("\n"));
    }

    /** Returns the source with the bug. Indentation is ignored. */
    String plant(Path checkout) throws IOException {
        String text = Files.readString(checkout.resolve(source))
                .lines()
                .map(String::strip)
                .collect(Collectors.joining("\n"));
        for (Map.Entry<String, String> replacement : replacements.entrySet()) {
            String correct = replacement.getKey();
            if (!text.contains(correct) || text.indexOf(correct) != text.lastIndexOf(correct)) {
                throw new IOException(
                        "cannot plant " + name + ": " + source + " must contain this exactly once: " + correct);
            }
            text = text.replace(correct, replacement.getValue());
        }
        return text;
    }

    /**
     * Compiles the source with the bug.
     *
     * @param directory receives the source and its classes
     */
    SimulationLoader.Overlay compile(Path checkout, Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve(source.getFileName().toString()), plant(checkout));
        ByteArrayOutputStream messages = new ByteArrayOutputStream();
        if (ToolProvider.getSystemJavaCompiler()
                        .run(
                                null,
                                messages,
                                messages,
                                "-g",
                                "-parameters",
                                "-proc:none",
                                "-implicit:none",
                                "-d",
                                directory.toString(),
                                file.toString())
                != 0) {
            throw new IOException("cannot compile " + name + ": " + messages.toString(Charset.defaultCharset()));
        }
        return (className, original) -> {
            Path planted = directory.resolve(className.replace('.', '/') + ".class");
            return Files.exists(planted) ? Files.readAllBytes(planted) : original;
        };
    }
}
