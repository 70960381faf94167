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

    private final List<List<Line>> paragraphs;

    /** @param commands for each command, its words, and the choices of each word */
    private record Line(List<List<List<String>>> commands) {}

    Templates(String resource) {
        try (InputStream in = Objects.requireNonNull(Templates.class.getResourceAsStream(resource), resource)) {
            paragraphs = Stream.of(new String(in.readAllBytes(), StandardCharsets.UTF_8).split("\n\n", -1))
                    .filter(text -> !text.startsWith("#"))
                    .map(text -> text.lines().map(Templates::line).toList())
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Templates(List<List<Line>> paragraphs) {
        this.paragraphs = paragraphs;
    }

    /** Returns all templates, or a few paragraphs, whose commands then meet each other more often. */
    Templates some(Random random) {
        return random.nextInt(3) == 0
                ? this
                : new Templates(random.ints(random.nextInt(1, 4), 0, paragraphs.size())
                        .mapToObj(paragraphs::get)
                        .toList());
    }

    private static Line line(String text) {
        return new Line(Stream.of(text.split(" ; ", -1)).map(Templates::words).toList());
    }

    private static List<List<String>> words(String command) {
        return WORD.matcher(command)
                .results()
                .map(word -> word.group(1) != null
                        ? List.of(word.group(1))
                        : List.of(word.group().split("\\|", -1)))
                .toList();
    }

    /** @param variables returns the value of a variable, given its name; an empty choice yields no word */
    List<List<String>> next(Random random, UnaryOperator<String> variables) {
        List<Line> lines = paragraphs.get(random.nextInt(paragraphs.size()));
        return lines.get(random.nextInt(lines.size())).commands.stream()
                .map(command -> command.stream()
                        .map(choices -> choices.get(random.nextInt(choices.size())))
                        .filter(word -> !word.isEmpty())
                        .map(word ->
                                word.length() > 1 && word.startsWith("$") ? variables.apply(word.substring(1)) : word)
                        .toList())
                .toList();
    }
}
