package dev.balsa.proto.acl;

import dev.balsa.proto.command.CommandEntry;
import dev.balsa.proto.command.CommandIndex;
import dev.balsa.proto.command.CommandSpec;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** A mutable selector to which rules are applied. Owned by one thread. */
final class SelectorDraft {
    private final CommandIndex index;
    private final BitSet commands = new BitSet();
    /** By command index, and then by the argument in lower case. */
    private final Map<Integer, Map<String, String>> firstArguments = new TreeMap<>();
    /** By the name that follows the sign. */
    private final Map<String, String> commandRules = new LinkedHashMap<>();
    /** The same names, sorted, so that the subcommands of a command are a range. */
    private final SortedSet<String> ruleNames = new TreeSet<>();

    private final Map<String, Pattern> keys = new LinkedHashMap<>();
    private final Map<String, Pattern> channels = new LinkedHashMap<>();
    private boolean startsWithAll;
    private boolean everyCommand;
    private boolean allKeys;
    private boolean allChannels;
    private Databases databases = Databases.ALL;

    SelectorDraft(CommandIndex index) {
        this.index = index;
    }

    /** Creates a draft from a selector that uses the same command index. */
    SelectorDraft(CommandIndex index, Selector from) {
        this(index);
        commands.or(from.commands());
        from.firstArguments().forEach((at, words) -> words.forEach(word -> allowFirstArgument(at, word)));
        from.commandRules().forEach(rule -> commandRules.put(rule.substring(1), rule));
        ruleNames.addAll(commandRules.keySet());
        from.keys().forEach(pattern -> pattern.addTo(keys));
        from.channels().forEach(pattern -> pattern.addTo(channels));
        startsWithAll = from.startsWithAll();
        everyCommand = from.everyCommand();
        allKeys = from.allKeys();
        allChannels = from.allChannels();
        databases = from.databases();
    }

    Selector toSelector() {
        Map<Integer, List<String>> arguments = new TreeMap<>();
        firstArguments.forEach((at, words) -> arguments.put(at, List.copyOf(words.values())));
        return new Selector(
                (BitSet) commands.clone(),
                arguments,
                startsWithAll,
                everyCommand,
                List.copyOf(commandRules.values()),
                allKeys,
                List.copyOf(keys.values()),
                allChannels,
                List.copyOf(channels.values()),
                databases);
    }

    /** Applies a rule. Returns null on success; otherwise returns the error and changes nothing. */
    @Nullable
    RuleError apply(String rule) {
        switch (rule.toLowerCase(Locale.ROOT)) {
            case "allkeys", "~*" -> keys(true);
            case "resetkeys" -> keys(false);
            case Databases.ALL_RULE -> databases = Databases.ALL;
            case Databases.NONE_RULE -> databases = Databases.NONE;
            case "allchannels", "&*" -> channels(true);
            case "resetchannels" -> channels(false);
            case "allcommands", "+@all" -> commands(true);
            case "nocommands", "-@all" -> commands(false);
            default -> {
                return applyNamed(rule);
            }
        }
        return null;
    }

    private @Nullable RuleError applyNamed(String rule) {
        return switch (rule.charAt(0)) {
            case '~', '%' -> addKeys(rule);
            case '&' -> addChannels(rule.substring(1));
            case '+', '-' -> {
                boolean allow = rule.charAt(0) == '+';
                String name = rule.substring(1);
                if (name.startsWith("@")) {
                    yield category(name, allow);
                }
                yield allow && name.indexOf('|') >= 0 ? allowSubcommand(name) : command(name, allow);
            }
            default ->
                rule.toLowerCase(Locale.ROOT).startsWith(Databases.LIST_RULE)
                        ? databases(rule.substring(Databases.LIST_RULE.length()))
                        : RuleError.SYNTAX;
        };
    }

    private @Nullable RuleError databases(String list) {
        RuleError error = Databases.check(list);
        databases = error == null ? Databases.of(list) : databases;
        return error;
    }

    private void keys(boolean all) {
        allKeys = all;
        keys.clear();
    }

    private void channels(boolean all) {
        allChannels = all;
        channels.clear();
    }

    private void commands(boolean all) {
        commands.clear();
        commands.set(0, all ? index.entries().size() : 0);
        firstArguments.clear();
        commandRules.clear();
        ruleNames.clear();
        startsWithAll = all;
        everyCommand = all;
    }

    // -- keys and channels --------------------------------------------------------------------------------------

    private @Nullable RuleError addKeys(String rule) {
        if (allKeys) {
            return RuleError.AFTER_ALL_KEYS;
        }
        int access = rule.charAt(0) == '~' ? Pattern.BOTH : 0;
        int at = 1;
        if (access == 0) {
            for (boolean ended = false; at < rule.length() && !ended; at++) {
                int more = switch (rule.charAt(at)) {
                    case 'R', 'r' -> Pattern.READ;
                    case 'W', 'w' -> Pattern.WRITE;
                    default -> 0;
                };
                ended = rule.charAt(at) == '~' && access != 0;
                if (!ended && (more == 0 || (access & more) != 0)) {
                    return RuleError.SYNTAX;
                }
                access |= more;
            }
        }
        String pattern = rule.substring(at);
        if (access == 0 || hasSpaces(pattern)) {
            return RuleError.SYNTAX;
        }
        Pattern.of(pattern, access).addTo(keys);
        return null;
    }

    private @Nullable RuleError addChannels(String pattern) {
        if (allChannels) {
            return RuleError.AFTER_ALL_CHANNELS;
        }
        if (hasSpaces(pattern)) {
            return RuleError.SYNTAX;
        }
        Pattern.of(pattern, Pattern.BOTH).addTo(channels);
        return null;
    }

    /** Returns whether the text contains C whitespace or a zero byte, which a rule cannot represent. */
    static boolean hasSpaces(String text) {
        return text.chars().anyMatch(c -> c == ' ' || c >= '\t' && c <= '\r' || c == 0);
    }

    // -- commands -----------------------------------------------------------------------------------------------

    private @Nullable RuleError command(String name, boolean allow) {
        CommandEntry entry = index.find(name);
        if (entry == null) {
            return RuleError.UNKNOWN;
        }
        set(entry, allow);
        note(name, allow);
        return null;
    }

    private @Nullable RuleError allowSubcommand(String name) {
        int bar = name.lastIndexOf('|');
        CommandEntry container = index.find(name.substring(0, bar));
        String word = name.substring(bar + 1);
        if (container == null) {
            return RuleError.UNKNOWN;
        }
        if (container.name().indexOf('|') >= 0) {
            return RuleError.FIRST_OF_SUBCOMMAND;
        }
        if (word.isEmpty()) {
            return RuleError.SYNTAX;
        }
        // Redis treats DEBUG as a single command, so any first argument is accepted.
        if (!container.spec().subcommands().isEmpty() && (!container.debug() || index.find(name) != null)) {
            return command(name, true);
        }
        allowFirstArgument(container.index(), word);
        note(name, true);
        return null;
    }

    private void allowFirstArgument(int at, String word) {
        firstArguments.computeIfAbsent(at, _ -> new LinkedHashMap<>()).putIfAbsent(word.toLowerCase(Locale.ROOT), word);
    }

    private @Nullable RuleError category(String category, boolean allow) {
        String name = category.substring(1).toLowerCase(Locale.ROOT);
        if (!Categories.ALL.contains(name)) {
            return RuleError.UNKNOWN;
        }
        note(category, allow);
        for (CommandEntry entry : index.entries()) {
            if (entry.spec().categories().contains(name)) {
                set(entry, allow);
            }
        }
        return null;
    }

    private void set(CommandEntry entry, boolean allow) {
        set(entry.index(), allow);
        firstArguments.remove(entry.index());
        for (CommandSpec sub : entry.spec().subcommands()) {
            CommandEntry subcommand = index.find(sub.name());
            if (subcommand != null) {
                set(subcommand.index(), allow);
            }
        }
    }

    private void set(int at, boolean allow) {
        commands.set(at, allow);
        everyCommand &= allow;
    }

    /** Records a rule and removes those that it supersedes: rules for the same name or its subcommands. */
    private void note(String name, boolean allow) {
        String lower = name.toLowerCase(Locale.ROOT);
        if (lower.indexOf('|') < 0) {
            SortedSet<String> subcommands = ruleNames.subSet(lower + '|', lower + (char) ('|' + 1));
            subcommands.forEach(commandRules::remove);
            subcommands.clear();
        }
        ruleNames.add(lower);
        commandRules.remove(lower);
        commandRules.put(lower, (allow ? "+" : "-") + lower);
    }
}
