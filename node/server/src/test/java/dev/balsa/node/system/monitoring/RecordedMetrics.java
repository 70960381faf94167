package dev.balsa.node.system.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.proto.resp.RespReply;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Checks the names, order and types of all metrics against the files in src/test/resources/figures, because scripts and
 * dashboards depend on them. -Dbalsa.figures.rewrite=true regenerates the files. Stateless.
 */
final class RecordedMetrics {
    private static final Path FILES = Path.of("src/test/resources/figures");
    /** Fields whose text differs between machines. */
    private static final Set<String> TEXTS = Set.of(
            "redis_build_id", "os", "multiplexing_api", "executable", "config_file", "balsa_version", "java_version");

    private static final Pattern HASH = Pattern.compile("\\b[0-9a-f]{40}\\b");
    private static final Pattern WHOLE = Pattern.compile("(?<![.\\w])-?\\d+");
    private static final Pattern DIGIT = Pattern.compile("(?<!\\w)\\d|(?<=\\.\\d{0,6})\\d");
    private static final Pattern LABEL = Pattern.compile("(?<!kind)=\"(\\\\.|[^\"\\\\])*\"");

    private RecordedMetrics() {}

    static void check(String file, String found) throws IOException {
        Path recorded = FILES.resolve(file);
        if (Boolean.getBoolean("balsa.figures.rewrite")) {
            Files.createDirectories(FILES);
            Files.writeString(recorded, found);
        }
        assertThat(found)
                .as("%s, which -Dbalsa.figures.rewrite=true regenerates", recorded)
                .isEqualTo(Files.readString(recorded));
    }

    /** Returns INFO without its values, and with the per-command lines collapsed into one. */
    static String info(String text) {
        StringBuilder lines = new StringBuilder();
        String last = "";
        for (String line : text.lines().toList()) {
            int colon = line.indexOf(':');
            String shown = colon < 0
                    ? line
                    : each(line.substring(0, colon)) + ":" + value(line.substring(0, colon), line.substring(colon + 1));
            if (!shown.equals(last)) {
                lines.append(shown).append('\n');
            }
            last = shown;
        }
        return lines.toString();
    }

    private static String each(String name) {
        return name.replaceFirst("^(cmdstat|errorstat|latency_percentiles_usec)_.*", "$1_*")
                .replaceFirst("^slave\\d+$", "slave*");
    }

    private static String value(String name, String value) {
        if (TEXTS.contains(name)) {
            return "text";
        }
        String words = HASH.matcher(value).replaceAll("hash");
        return name.endsWith("_human")
                ? "human"
                : DIGIT.matcher(WHOLE.matcher(words).replaceAll("0")).replaceAll("0");
    }

    /** Returns the Prometheus output without values, except for the kinds of memory. */
    static String metrics(String answer) {
        return answer.substring(answer.indexOf('#'))
                .lines()
                .map(line -> line.startsWith("#")
                        ? line
                        : LABEL.matcher(line.substring(0, line.lastIndexOf(' ')))
                                .replaceAll(""))
                .distinct()
                .collect(Collectors.joining("\n", "", "\n"));
    }

    /** Returns the names and types in a reply of nested maps. */
    static String reply(RespReply reply) {
        return switch (reply) {
            case RespReply.Map(List<RespReply> items) -> {
                StringBuilder text = new StringBuilder("{");
                for (int i = 0; i < items.size(); i += 2) {
                    text.append('\n').append(items.get(i)).append(": ").append(reply(items.get(i + 1)));
                }
                yield text.append("\n}").toString();
            }
            case RespReply.Array(List<RespReply> items) ->
                items.stream().map(RecordedMetrics::reply).distinct().collect(Collectors.joining(", ", "[", "]"));
            default -> reply.getClass().getSimpleName();
        };
    }
}
