package dev.balsa.node.config;

import dev.balsa.proxy.config.ConfigFile;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/**
 * Builds the error for {@code rename-command}. The directive restricts access to commands, so it must not be ignored;
 * the equivalent in Balsa is an ACL rule for the default user. Stateless.
 */
final class RenamedCommands {
    private RenamedCommands() {}

    /** Returns one message for all lines. It omits the new names, which are secrets. */
    static String advice(List<ConfigFile.Directive> lines) {
        String where =
                lines.stream().map(line -> line.source() + ":" + line.line()).collect(Collectors.joining(", "));
        String rules = lines.stream()
                .map(line -> line.values().getFirst().toLowerCase(Locale.ROOT))
                .filter(command -> command.matches("[a-z]+"))
                .distinct()
                .map(command -> " -" + command)
                .collect(Collectors.joining());
        boolean kept = lines.stream().anyMatch(line -> !line.values().getLast().isEmpty());
        return where + ": 'rename-command' is not supported: to block these commands, write 'user default on nopass ~*"
                + " &* +@all" + rules + "' instead (with "
                + "requirepass: >PASSWORD in place of nopass)"
                + (kept ? ", and for administrators 'user admin on >PASSWORD ~* &* +@all'" : "");
    }
}
