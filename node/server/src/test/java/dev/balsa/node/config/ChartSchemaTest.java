package dev.balsa.node.config;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.proxy.config.Kind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The Helm chart's values schema contains every directive and its type. */
class ChartSchemaTest {
    private static final Path SCHEMA = Path.of("../../deploy/helm/balsa/values.schema.json");
    private static final String BEGIN = "\"$comment\": \"made from the table of directives\",\n";
    private static final String END = "\n      }\n    },\n    \"auth\"";

    @Test
    void schemaIsMadeFromTheTable() throws IOException {
        String schema = Files.readString(SCHEMA);
        int from = schema.indexOf(BEGIN) + BEGIN.length();
        int to = schema.indexOf(END);
        String made = "      \"properties\": {\n"
                + Directives.all().stream()
                        .filter(directive -> !(directive.kind() instanceof Kind.Only))
                        .flatMap(directive -> Stream.of(directive.name(), directive.releasedName())
                                .distinct()
                                .map(name -> "        \"" + name + "\": " + type(directive.kind())))
                        .collect(Collectors.joining(",\n"));
        if (Boolean.getBoolean("balsa.write-schema")) {
            Files.writeString(SCHEMA, schema.substring(0, from) + made + schema.substring(to));
            return;
        }

        // The schema may contain more, because a chart is also used with nodes of the previous release.
        assertThat(lines(schema.substring(from, to)))
                .as(
                        "after a change of directives: mvn -pl node/server -am test -Dtest=ChartSchemaTest -Dsurefire.failIfNoSpecifiedTests=false "
                                + "-Dbalsa.write-schema=true")
                .containsAll(lines(made));
    }

    private static List<String> lines(String rows) {
        return rows.lines().map(line -> line.replaceFirst(",$", "")).toList();
    }

    private static String type(Kind kind) {
        return switch (kind) {
            case Kind.Flag _ -> choice(List.of("yes", "no"));
            case Kind.Choice(List<String> choices) -> choice(choices);
            case Kind.Whole(long min, long max) ->
                "{\"type\": [\"integer\", \"string\"], \"minimum\": " + min
                        + ", \"maximum\": " + max
                        + ", \"pattern\": \"^-?[0-9]+$\"}";
            case Kind.Bytes(long min, long max) ->
                "{\"type\": [\"integer\", \"string\"], \"minimum\": " + min
                        + ", \"maximum\": " + max
                        + ", \"pattern\": \"^[0-9]+([kKmMgG]?[bB]?)$\"}";
            default -> "{\"$ref\": \"#/$defs/lines\"}";
        };
    }

    /** YAML parses an unquoted yes as true. */
    private static String choice(List<String> choices) {
        String words = choices.stream().map(word -> "\"" + word + "\"").collect(Collectors.joining(", "));
        return "{\"enum\": [" + words + (choices.contains("yes") ? ", true" : "")
                + (choices.contains("no") ? ", false" : "") + "]}";
    }
}
