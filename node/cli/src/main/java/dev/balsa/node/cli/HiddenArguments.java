package dev.balsa.node.cli;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Passes arguments through the environment, to keep secrets out of the process list. A last argument such as
 * {@code [2 hidden]} takes their place. The launcher hides arguments in the same way. Stateless.
 */
final class HiddenArguments {
    private static final Pattern MARKER = Pattern.compile("\\[([0-9]{1,6}) hidden]");
    private static final String VARIABLE = "_BALSA_ARGUMENT_";

    private HiddenArguments() {}

    /** Appends the arguments to the command of a process that has yet to start. */
    static void append(List<String> arguments, ProcessBuilder process) {
        for (int i = 0; i < arguments.size(); i++) {
            process.environment().put(VARIABLE + (i + 1), arguments.get(i));
        }
        if (!arguments.isEmpty()) {
            process.command().add("[" + arguments.size() + " hidden]");
        }
    }

    static String[] restore(String[] arguments, Map<String, String> environment) {
        Matcher marker = MARKER.matcher(arguments.length == 0 ? "" : arguments[arguments.length - 1]);
        if (!marker.matches() || !environment.containsKey(VARIABLE + marker.group(1))) {
            return arguments;
        }
        Stream<String> hidden = IntStream.rangeClosed(1, Integer.parseInt(marker.group(1)))
                .mapToObj(number -> Objects.requireNonNull(environment.get(VARIABLE + number)));
        return Stream.concat(Arrays.stream(arguments, 0, arguments.length - 1), hidden)
                .toArray(String[]::new);
    }
}
