package dev.balsa.proxy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.groups.Tuple.tuple;

import dev.balsa.proxy.config.Arguments;
import dev.balsa.proxy.config.ConfigFile;
import dev.balsa.proxy.config.ConfigFile.ConfigException;
import dev.balsa.proxy.config.ConfigFile.Directive;
import dev.balsa.proxy.config.ConfigText;
import dev.balsa.testkit.Seed;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ConfigFileTest {
    @Test
    void a_line_is_a_directive_and_its_values() {
        List<Directive> read = ConfigFile.parse("# comment\n\n  PORT\t7000  \nbind 127.0.0.1 ::1\n", "a.conf");
        assertThat(read)
                .containsExactly(
                        new Directive("port", List.of("7000"), "a.conf", 3),
                        new Directive("bind", List.of("127.0.0.1", "::1"), "a.conf", 4));
    }

    @Test
    void quotes_keep_blanks_and_escapes() {
        assertThat(ConfigFile.split("save \"\" 'a \\' b\\n' \"x\\ty\\x41\\q\""))
                .containsExactly("save", "", "a ' b\\n", "x\tyAq");
    }

    @Test
    void an_open_quote_is_reported_with_its_line() {
        assertThatThrownBy(() -> ConfigFile.parse("port 1\nrequirepass \"abc\n", "b.conf"))
                .isInstanceOf(ConfigException.class)
                .hasMessage("b.conf:2: unbalanced quotes");
        assertThatThrownBy(() -> ConfigFile.parse("requirepass \"abc\"def\n", "b.conf"))
                .hasMessage("b.conf:1: closing quote must be followed by a space");
    }

    @Test
    void wrong_values_and_unknown_names_say_where() {
        Directive directive = ConfigFile.parse("port 70000", "c.conf").getFirst();
        assertThatThrownBy(() -> directive.number(0, 65535))
                .hasMessage("c.conf:1: 'port' must be between 0 and 65535, not 70000");
        assertThat(directive.unknown()).hasMessage("c.conf:1: unknown directive 'port'");
        assertThatThrownBy(directive::yes).hasMessage("c.conf:1: 'port' must be 'yes' or 'no', not '70000'");
    }

    @Test
    void a_command_line_reads_as_directives() {
        assertThat(Arguments.parse(List.of("--port", "7000", "--bind", "a", "b", "--save", "")))
                .extracting(Directive::name, Directive::values)
                .containsExactly(
                        tuple("port", List.of("7000")), tuple("bind", List.of("a", "b")), tuple("save", List.of("")));
        assertThatThrownBy(() -> Arguments.parse(List.of("port"))).hasMessageContaining("command line:1");
    }

    @Test
    void bytes_have_units() {
        assertThat(ConfigFile.parseBytes("1k")).isEqualTo(1000);
        assertThat(ConfigFile.parseBytes("2GB")).isEqualTo(2L << 30);
        assertThatThrownBy(() -> ConfigFile.parseBytes("9999999999gb")).isInstanceOf(NumberFormatException.class);
        assertThatThrownBy(() -> ConfigFile.parseBytes("mb")).isInstanceOf(NumberFormatException.class);
    }

    private static List<String> lines(List<String> arguments) {
        return Arguments.parse(arguments).stream()
                .map(line -> line.name() + line.values())
                .toList();
    }

    /** The expected values are those of redis-server 7.2. */
    @Test
    void a_command_line_is_read_as_redis_reads_it() {
        assertThat(lines(List.of("--maxmemory 700mb", "--save 60 1", "300 10", "--PORT", "1")))
                .containsExactly("maxmemory[700mb]", "save[60, 1, 300 10]", "port[1]");
        assertThat(lines(List.of("loglevel", "verbose", "--maxmemory '700mb'")))
                .containsExactly("loglevel[verbose]", "maxmemory[700mb]");
        assertThat(lines(List.of("--requirepass", "--secret", "--save", "--port", "1", "--save")))
                .containsExactly("requirepass[--secret]", "save[]", "port[1]", "save[]");
        assertThat(lines(List.of("--bind", "127.0.0.1", "-::1", "--save", "")))
                .containsExactly("bind[127.0.0.1, -::1]", "save[]");
        assertThatThrownBy(() -> lines(List.of("-a", "dummy")))
                .hasMessageContaining("expected a directive")
                .hasMessageNotContaining("dummy");
    }

    @Test
    void a_file_includes_others_in_the_place_of_the_line(@TempDir Path directory) throws IOException {
        Files.createDirectories(directory.resolve("conf.d/off"));
        Files.writeString(directory.resolve("conf.d/2.conf"), "port 2\n");
        Files.writeString(directory.resolve("conf.d/1.conf"), "port 1");
        Files.writeString(directory.resolve("conf.d/.3.conf"), "port 3");
        Path file = directory.resolve("a.conf");
        Files.writeString(file, "port 0\ndir " + directory + "\ninclude conf.d/*.conf\ninclude none.d/*\nport 9\n");
        assertThat(ConfigFile.read(file))
                .extracting(Directive::shown)
                .containsExactly("port 0", "dir " + directory, "port 1", "port 2", "port 9");
        assertThat(Arguments.parse(List.of("--include", directory + "/conf.d/1.conf", "--timeout", "1")))
                .extracting(Directive::shown)
                .containsExactly("port 1", "timeout 1");

        Files.writeString(file, "include " + directory + "/missing.conf");
        assertThatThrownBy(() -> ConfigFile.read(file))
                .hasMessageContaining("a.conf:1")
                .hasMessageContaining("no such file");
        Files.writeString(file, "include " + directory + "/*.conf");
        assertThatThrownBy(() -> ConfigFile.read(file)).hasMessageContaining("includes itself");
    }

    /** A Latin-1 password keeps the bytes that its clients send, and a UTF-8 one may be written with hex escapes. */
    @Test
    void bytes_are_taken_as_they_are() throws IOException {
        byte[] latin = "requirepass gr\u00FC\u00DFe".getBytes(StandardCharsets.ISO_8859_1);
        Directive line =
                ConfigFile.read(new ByteArrayInputStream(latin), "latin.conf").getFirst();
        assertThat(ConfigText.bytes(line.value())).isEqualTo("gr\u00FC\u00DFe".getBytes(StandardCharsets.ISO_8859_1));
        assertThat(ConfigFile.split("\"gr\\xc3\\xbcn\"")).containsExactly("gr\u00FCn");
        assertThat(ConfigText.latin("gr\u00FCn\uD83D\uDE00")).isEqualTo("gr\u00C3\u00BCn\u00F0\u009F\u0098\u0080");
    }

    @Test
    void quoted_text_reads_back() {
        long seed = Seed.of(ConfigFileTest.class);
        Random random = new Random(seed);
        for (int i = 0; i < 2000; i++) {
            StringBuilder value = new StringBuilder();
            for (int n = random.nextInt(12); n > 0; n--) {
                value.append((char) random.nextInt(256));
            }
            assertThat(ConfigFile.split("x " + ConfigFile.quote(value.toString())))
                    .containsExactly("x", value.toString());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"bind 127.0.0.1 # loopback", "maxmemory 100mb\t#limit", "user a on # old"})
    void a_comment_after_a_value_is_refused_with_its_line(String line) {
        assertThatThrownBy(() -> ConfigFile.parse("\n" + line, "a.conf"))
                .hasMessageStartingWith("a.conf:2: a comment must");
    }

    @ParameterizedTest
    @ValueSource(strings = {"requirepass #a", "requirepass 'a # b'", "user a on #0123", "sentinel-master-names a '#b'"})
    void a_value_may_contain_a_number_sign(String line) {
        assertThat(ConfigFile.parse(line, "a.conf").getFirst().values().getLast())
                .contains("#");
    }
}
