package dev.balsa.node.cli;

import dev.balsa.node.client.IoErrors;
import dev.balsa.node.config.Directives;
import dev.balsa.proto.error.UserError;
import dev.balsa.proxy.config.ConfigFile;
import dev.balsa.proxy.config.Directive;
import dev.balsa.proxy.config.Kind;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Reads directives from environment variables, as is usual for containers: {@code BALSA_MAXMEMORY=4gb}, or
 * {@code BALSA_REQUIREPASS_FILE=/run/secrets/password} for a secret. The value of a repeatable directive has one line
 * for each occurrence. Stateless.
 */
final class EnvironmentDirectives {
    private static final String PREFIX = "BALSA_";
    private static final String FILE = "_FILE";
    private static final int FILE_MAX_BYTES = 1 << 20;

    /** Variables of the launcher and the tools, which are not directives. */
    private static final List<String> OTHERS =
            List.of("BALSA_JAVA_HOME", "BALSA_JAVA_OPTS", "BALSA_PASSWORD", "BALSA_ADDR", "BALSA_CONFIG_FILE");

    private EnvironmentDirectives() {}

    /** Returns the sorted names of the variables that set a directive, including misspelled ones. */
    static List<String> variables(Map<String, String> environment) {
        return environment.keySet().stream()
                .filter(name -> isOne(name, environment.getOrDefault(name, "")))
                .sorted()
                .toList();
    }

    private static boolean isOne(String name, String value) {
        return name.startsWith(PREFIX) && !OTHERS.contains(name) && !isOfKubernetes(name, value);
    }

    /** Kubernetes injects variables such as BALSA_PORT=tcp://10.0.0.7:6379 when a service is named balsa. */
    private static boolean isOfKubernetes(String name, String value) {
        return name.matches(".*_SERVICE_(HOST|PORT)(_.*)?|.*_PORT_[0-9]+_(TCP|UDP|SCTP)(_(PROTO|PORT|ADDR))?")
                || name.endsWith("_PORT") && value.matches("(tcp|udp|sctp)://.*");
    }

    /**
     * Returns the directives in {@code environment}, sorted by variable name. Reads the files of {@code _FILE}
     * variables, but does not validate the values.
     *
     * @throws UserError if a file is missing or empty
     */
    static List<ConfigFile.Directive> read(Map<String, String> environment) {
        List<ConfigFile.Directive> lines = new ArrayList<>();
        for (String variable : variables(environment)) {
            String value = environment.getOrDefault(variable, "");
            if (!variable.endsWith(FILE) || Directives.find(directive(variable)) != null) {
                add(lines, directive(variable), value, variable);
                continue;
            }
            String plain = variable.substring(0, variable.length() - FILE.length());
            if (environment.containsKey(plain)) {
                throw new UserError(plain + " and " + variable + " are both set: unset one of them");
            }
            add(lines, directive(plain), contents(variable, value), variable);
        }
        return lines;
    }

    private static String directive(String variable) {
        return variable.substring(PREFIX.length()).toLowerCase(Locale.ROOT).replace('_', '-');
    }

    private static void add(List<ConfigFile.Directive> lines, String name, String value, String source) {
        if (isOneWord(name)) {
            lines.add(new ConfigFile.Directive(name, List.of(value), source, 1));
            return;
        }
        String text = value.isBlank()
                ? name + " \"\""
                : value.lines()
                        .map(line -> line.isBlank() ? "" : name + " " + line)
                        .collect(Collectors.joining("\n"));
        lines.addAll(ConfigFile.parse(text, source));
    }

    /** A single value is taken verbatim, because a password may contain spaces and quotes. */
    private static boolean isOneWord(String name) {
        Directive row = Directives.find(name);
        // All proxy-only directives take one value, except seeds.
        return row == null ? !name.equals("seeds") : row.kind().words() == 1 || row.kind() instanceof Kind.Only;
    }

    private static String contents(String variable, String file) {
        byte[] bytes;
        try (InputStream in = Files.newInputStream(Path.of(file))) {
            bytes = in.readNBytes(FILE_MAX_BYTES + 1);
        } catch (IOException e) {
            throw new UserError(variable + " names a file that cannot be read: " + IoErrors.reason(e)
                    + ". Mount the file, or unset the variable.");
        }
        try {
            String text = StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(bytes))
                    .toString();
            // The byte order mark and the final newline that editors add are not part of a password.
            text = text.replaceAll("^\uFEFF|[\r\n]+$", "");
            if (!text.isEmpty() && bytes.length <= FILE_MAX_BYTES) {
                return text;
            }
        } catch (CharacterCodingException _) {
            throw new UserError(variable + " names a file that is not valid UTF-8: " + file);
        }
        throw new UserError(variable + " names a file that is "
                + (bytes.length > FILE_MAX_BYTES ? "too large" : "empty") + ": " + file);
    }
}
