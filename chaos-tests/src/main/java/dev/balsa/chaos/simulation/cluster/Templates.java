package dev.balsa.chaos.simulation.cluster;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Random commands from the lines of a resource. In a line, {@code A|B} is a choice of words, {@code ;} separates the
 * commands of a pipeline, {@code 'quotes'} enclose a word with spaces, and {@code $name} is a variable.
 */
final class Templates {
    private static final Pattern WORD = Pattern.compile("'([^']*)'|\\S+");

    /** For each line, its commands, their words, and the choices of each. */
    private final List<List<List<List<String>>>> lines;

    Templates(String resource) {
        try (InputStream in = Objects.requireNonNull(Templates.class.getResourceAsStream(resource), resource)) {
            lines = new String(in.readAllBytes(), StandardCharsets.UTF_8).lines()
                    .filter(line -> !line.isBlank() && !line.startsWith("#"))
                    .map(line -> Stream.of(line.split(" ; ", -1)).map(Templates::words).toList()).toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static List<List<String>> words(String command) {
        return WORD.matcher(command).results()
                .map(word -> word.group(1) != null ? List.of(word.group(1)) : List.of(word.group().split("\\|", -1)))
                .toList();
    }

    /** @param variables returns the value of a variable, given its name; an empty choice yields no word */
    List<List<String>> next(Random random, UnaryOperator<String> variables) {
        return lines.get(random.nextInt(lines.size())).stream()
                .map(command -> command.stream().map(choices -> choices.get(random.nextInt(choices.size())))
                        .filter(word -> !word.isEmpty())
                        .map(word -> word.length() > 1 && word.startsWith("$") ? variables.apply(word.substring(1))
                                : word)
                        .toList())
                .toList();
    }
}
