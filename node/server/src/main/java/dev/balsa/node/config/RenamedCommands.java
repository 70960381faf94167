package dev.balsa.node.config;

import dev.balsa.proxy.config.ConfigFile;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/**
 * {@code rename-command} keeps clients from commands, so no such line may be passed over: what does the same here is a
 * rule for the default user. Functions.
 */
final class RenamedCommands {
    private RenamedCommands() {}

    /** One sentence for all lines. The new names are secrets, and not shown. */
    static String advice(List<ConfigFile.Directive> lines) {
        String where = lines.stream()
                .map(line -> line.source() + ":" + line.line())
                .collect(Collectors.joining(", "));
        String rules = lines.stream()
                .map(line -> line.values().getFirst().toLowerCase(Locale.ROOT))
                .filter(command -> command.matches("[a-z]+"))
                .distinct()
                .map(command -> " -" + command)
                .collect(Collectors.joining());
        boolean kept = lines.stream().anyMatch(line -> !line.values().getLast().isEmpty());
        return where + ": 'rename-command' is refused, because commands keep their names: write "
                + "'user default on nopass ~* &* +@all" + rules + "' instead, which keeps clients from them (with "
                + "requirepass: >PASSWORD in place of nopass)"
                + (kept ? ", and for who may use them 'user admin on >PASSWORD ~* &* +@all'" : "");
    }
}
