package dev.balsa.node.command;

import dev.balsa.node.command.call.Command;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Data of any size with the requests that work on it: one section of {@code scaled-requests.txt}.
 *
 * @param fill Lua statements that add one element
 */
public record ScaledData(String name, String fill, List<Request> requests) {
    public static final String KEY = "k";

    private static final int BATCH = 500;

    /** @param growing the variables of the documented complexity that grow with the data */
    public record Request(String line, String growing, boolean mayBeRefused) {
        public List<String> words(int count, int width) {
            String sized = line.replace("#/8", "" + count / 8)
                    .replace("#/2", "" + count / 2)
                    .replace("#", "" + count);
            return Transcript.split(Pattern.compile("@([0-9]+)")
                    .matcher(sized)
                    .replaceAll(number -> "0".repeat(width - number.group(1).length()) + number.group(1)));
        }

        public Command row() {
            return Objects.requireNonNull(Commands.TABLE.find(LoggedReplica.args(words(1, 10))), line);
        }
    }

    /** Returns the sections; -Dbalsa.data=REGEX selects some. */
    public static Stream<ScaledData> all() throws IOException {
        try (InputStream in = Objects.requireNonNull(ScaledData.class.getResourceAsStream("/scaled-requests.txt"))) {
            return Stream.of(new String(in.readAllBytes(), StandardCharsets.UTF_8).split("\n== ", -1))
                    .skip(1)
                    .map(ScaledData::parse)
                    .filter(data -> data.name.matches(System.getProperty("balsa.data", ".*")));
        }
    }

    private static ScaledData parse(String section) {
        List<String> lines = section.strip().lines().toList();
        String fill = lines.stream().filter(line -> line.startsWith(" ")).collect(Collectors.joining());
        return new ScaledData(
                lines.getFirst(),
                fill,
                lines.stream()
                        .skip(1)
                        .filter(line -> !line.startsWith(" "))
                        .flatMap(line -> {
                            String[] parts = line.split(": +", 2);
                            return Stream.of(parts[1].split(" ; ", -1))
                                    .map(one ->
                                            new Request(one, parts[0].replaceAll("[-!]", ""), parts[0].contains("!")));
                        })
                        .toList());
    }

    /** Returns the requests that create {@code count} elements of {@code width} bytes. */
    public List<List<String>> filling(int count, int width) {
        String script = "local c, k, n, w = redis.call, KEYS[1], " + count + ", " + width
                + " for i = ARGV[1] + 0, math.min(n, ARGV[1] + " + (BATCH - 1) + ") do"
                + " local e = string.rep('0', w - #tostring(i)) .. i " + fill + " end";
        return IntStream.iterate(1, from -> from <= count, from -> from + BATCH)
                .mapToObj(from -> List.of("EVAL", script, "1", KEY, "" + from))
                .toList();
    }

    @Override
    public String toString() {
        return name;
    }
}
