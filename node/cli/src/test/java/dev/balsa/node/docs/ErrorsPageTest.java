package dev.balsa.node.docs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.node.command.Commands;
import dev.balsa.proto.internal.ErrorCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The error reference has exactly the error codes that the source has. */
class ErrorsPageTest {
    /** A literal that starts with a word in capitals and is not a syntax or a list of such words. */
    private static final Pattern CODE = Pattern.compile("\"-?([A-Z]{3,}) (?=\"|[a-z']|[A-Z][a-z]|[A-Z]+s? [a-z])");
    /** Words in capitals that start other texts and are not commands. */
    private static final Set<String> OTHER_WORDS = Set.of(
            "ALIGN",
            "COUNT",
            "CPU",
            "EMPTY",
            "EOF",
            "GEO",
            "GROUP",
            "GROUPBY",
            "HTTP",
            "IDMP",
            "IGNORE",
            "JSON",
            "JVM",
            "NOT",
            "RDB",
            "RDMA",
            "RESP",
            "TLS",
            "UPDATE",
            "URL",
            "WITHCOUNT");

    @Test
    void the_page_has_every_error_code() throws IOException {
        Set<String> codes = new TreeSet<>();
        for (Path file : Sources.files("(proto|client-proxy/.*|node/(?!lua).*)/src/main/.*\\.java")) {
            for (String text : Sources.texts(file)) {
                Matcher code = CODE.matcher(text);
                if (code.lookingAt()) {
                    codes.add(code.group(1));
                }
            }
        }
        Stream.of(ErrorCode.values()).forEach(code -> codes.add(code.line().replaceFirst(" .*", "")));
        codes.removeAll(OTHER_WORDS);
        // READONLY is both a command and an error code.
        Commands.TABLE.all().stream()
                .filter(command -> !command.word().equals("READONLY"))
                .forEach(command -> codes.remove(command.word()));

        String page = Files.readString(Sources.ROOT.resolve("docs/reference/errors.md"));
        assertThat(Pattern.compile("(?m)^\\| `([A-Z]+)`")
                        .matcher(page)
                        .results()
                        .map(row -> row.group(1)))
                .containsExactlyInAnyOrderElementsOf(codes);
    }
}
