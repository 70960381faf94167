package dev.balsa.proto.acl;

import dev.balsa.proto.acl.Denial.Reason;
import dev.balsa.proto.command.CommandEntry;
import dev.balsa.proto.command.CommandFlag;
import dev.balsa.proto.resp.Args;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * One set of permissions: commands, keys, channels and databases that may be used together. A user has a root selector
 * and may have more; a request is allowed if any selector allows it. Immutable.
 *
 * @param commands by {@link CommandEntry#index}
 * @param firstArguments the allowed first arguments of otherwise denied commands, in lower case; by index
 * @param startsWithAll whether the rules begin with +@all, which also allows commands that are added later
 * @param everyCommand whether all commands are allowed, so that {@code commands} need not be checked
 * @param commandRules the rules after the first, such as {@code +@read}, in the order in which they were given
 */
record Selector(
        BitSet commands,
        Map<Integer, List<String>> firstArguments,
        boolean startsWithAll,
        boolean everyCommand,
        List<String> commandRules,
        boolean allKeys,
        List<Pattern> keys,
        boolean allChannels,
        List<Pattern> channels,
        Databases databases) {
    private static final Denial COMMAND_DENIED = new Denial(Reason.COMMAND, 0);

    Selector {
        firstArguments = Collections.unmodifiableMap(new TreeMap<>(firstArguments));
        commandRules = List.copyOf(commandRules);
        keys = List.copyOf(keys);
        channels = List.copyOf(channels);
    }

    boolean allowsEverything() {
        return everyCommand && allKeys && allChannels && databases.areAll();
    }

    /** Returns the denial, or null if the request is allowed. */
    @Nullable
    Denial check(CommandEntry entry, Args args, int database, KeysUsed used) {
        Denial outside = DatabaseAccess.check(databases, entry, args, database);
        if (outside != null) {
            return outside;
        }
        if (!everyCommand && !entry.spec().has(CommandFlag.NO_AUTH) && !allows(entry, args)) {
            return COMMAND_DENIED;
        }
        if (!allKeys) {
            used.find(entry.spec(), args);
            for (int i = 0; i < used.count(); i++) {
                if (!allowsKey(args, used.at(i), used.access(i))) {
                    return new Denial(Reason.KEY, used.at(i));
                }
            }
        }
        return allChannels ? null : checkChannels(entry.name(), args);
    }

    private boolean allows(CommandEntry entry, Args args) {
        if (commands.get(entry.index())) {
            return true;
        }
        List<String> first = firstArguments.get(entry.index());
        if (first == null || args.count() < 2) {
            return false;
        }
        for (String word : first) {
            if (args.text(1).equalsIgnoreCase(word)) {
                return true;
            }
        }
        return false;
    }

    private boolean allowsKey(Args args, int at, int access) {
        for (Pattern pattern : keys) {
            if ((pattern.access() & access) == access && pattern.matches(args, at)) {
                return true;
            }
        }
        return false;
    }

    private @Nullable Denial checkChannels(String command, Args args) {
        int last = switch (command) {
            case "publish", "spublish" -> 1;
            case "subscribe", "ssubscribe", "psubscribe" -> args.count() - 1;
            default -> 0;
        };
        boolean literal = command.equals("psubscribe");
        for (int i = 1; i <= last && i < args.count(); i++) {
            if (!allowsChannel(args, i, literal)) {
                return new Denial(Reason.CHANNEL, i);
            }
        }
        return null;
    }

    /** @param literal whether the channel is a pattern, which is compared literally */
    boolean allowsChannel(byte[] channel, boolean literal) {
        return allChannels
                || channels.stream().anyMatch(allowed -> literal ? allowed.is(channel) : allowed.matches(channel));
    }

    private boolean allowsChannel(Args args, int at, boolean literal) {
        for (Pattern pattern : channels) {
            if (literal ? pattern.is(args, at) : pattern.matches(args, at)) {
                return true;
            }
        }
        return false;
    }

    /** Returns whether every key may be read. SORT's BY and GET need this, as their keys are unknown in advance. */
    boolean readsEveryKey() {
        return allKeys
                || keys.stream()
                        .anyMatch(key -> (key.access() & Pattern.READ) != 0
                                && key.shownText().equals("*"));
    }

    boolean allowsPrefix(String prefix, int access) {
        return allKeys || keys.stream().anyMatch(key -> (key.access() & access) == access && key.covers(prefix));
    }

    /** All command rules, including the first, as ACL GETUSER shows them. */
    String shownCommands() {
        String first = startsWithAll ? "+@all" : "-@all";
        return commandRules.isEmpty() ? first : first + " " + String.join(" ", commandRules);
    }

    String shownKeys() {
        return allKeys ? "~*" : String.join(" ", Pattern.shown(keys));
    }

    String shownChannels() {
        return allChannels
                ? "&*"
                : String.join(
                        " ",
                        channels.stream()
                                .map(channel -> "&" + channel.shownText())
                                .toList());
    }

    /** All rules, as in ACL LIST. Applying them to a new selector reproduces this one. */
    String shown() {
        StringBuilder text = new StringBuilder();
        if (allKeys || !keys.isEmpty()) {
            text.append(shownKeys()).append(' ');
        }
        text.append(allChannels ? "" : "resetchannels ");
        if (allChannels || !channels.isEmpty()) {
            text.append(shownChannels()).append(' ');
        }
        if (!databases.areAll()) {
            text.append(databases.rule()).append(' ');
        }
        return text.append(shownCommands()).toString();
    }
}
