package dev.balsa.proto.acl;

import dev.balsa.proto.command.CommandEntry;
import dev.balsa.proto.command.CommandIndex;
import dev.balsa.proto.resp.Args;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An ACL user. Immutable.
 *
 * @param name one char per byte (ISO 8859-1), without spaces
 * @param enabled whether the user may log in
 * @param noPassword whether any password is accepted
 * @param sanitize whether deep validation of RESTORE payloads is requested; Balsa always validates them
 * @param passwords hashes produced by {@link Password}
 * @param selectors the first one is the root selector
 */
public record User(
        String name,
        boolean enabled,
        boolean noPassword,
        boolean sanitize,
        List<String> passwords,
        List<Selector> selectors,
        boolean unrestricted) {
    /** The user of connections that have not authenticated. */
    public static final String DEFAULT = "default";

    public User {
        passwords = List.copyOf(passwords);
        selectors = List.copyOf(selectors);
    }

    /** Creates a user without rules, which may run no command. */
    static User create(String name, CommandIndex index, boolean allChannels) {
        return new UserDraft(name, index, allChannels).toUser();
    }

    /** True if every command, key, channel and database is allowed, so that no check is needed. */
    @Override
    public boolean unrestricted() {
        return unrestricted;
    }

    /** Returns whether a selector is limited to some databases. */
    public boolean limitsDatabases() {
        for (Selector selector : selectors) {
            if (!selector.databases().areAll()) {
                return true;
            }
        }
        return false;
    }

    /** Like {@link #limitsDatabases}, for a result of {@link #rules}. */
    public static boolean hasDatabaseRule(String rules) {
        return rules.contains(" " + Databases.LIST_RULE) || rules.contains(" " + Databases.NONE_RULE);
    }

    /** Returns the denial, or null if the user may run the request while a database is selected. */
    public @Nullable Denial check(CommandEntry entry, Args args, int database) {
        return check(entry, args, database, true);
    }

    /** @param exactKeys false in a logged script below cluster version 4 */
    public @Nullable Denial check(CommandEntry entry, Args args, int database, boolean exactKeys) {
        if (unrestricted) {
            return null;
        }
        KeysUsed used = new KeysUsed(exactKeys);
        Denial worst = null;
        for (Selector selector : selectors) {
            Denial denial = selector.check(entry, args, database, used);
            if (denial == null) {
                return null;
            }
            worst = worst == null ? denial : worst.orWorse(denial);
        }
        return worst;
    }

    /** Returns whether one selector allows both the command with its named keys and reading all keys. */
    public boolean readsEveryKey(CommandEntry entry, Args args, int database) {
        return readsEveryKey(entry, args, database, true);
    }

    boolean readsEveryKey(CommandEntry entry, Args args, int database, boolean exactKeys) {
        KeysUsed used = new KeysUsed(exactKeys);
        for (Selector selector : selectors) {
            if (selector.readsEveryKey() && selector.check(entry, args, database, used) == null) {
                return true;
            }
        }
        return false;
    }

    /** Returns whether one selector allows a request of one key for every key of every database. */
    public boolean allowsForEveryKey(CommandEntry entry, Args args) {
        int access = entry.spec().isWrite() ? Pattern.WRITE : Pattern.READ;
        return selectors.stream()
                .anyMatch(selector -> selector.databases().areAll()
                        && selector.allowsPrefix("", access)
                        && selector.check(entry, args, 0, new KeysUsed(true)) == null);
    }

    /** Returns whether any selector has a pattern for the key, so that the user may learn of its changes. */
    public boolean seesKey(byte[] key) {
        return selectors.stream()
                .anyMatch(selector ->
                        selector.allKeys() || selector.keys().stream().anyMatch(pattern -> pattern.matches(key)));
    }

    /** Returns whether the user may subscribe to the channel, or to the pattern, which is compared literally. */
    public boolean allowsChannel(byte[] channel, boolean pattern) {
        return selectors.stream().anyMatch(selector -> selector.allowsChannel(channel, pattern));
    }

    public boolean accepts(byte[] password) {
        if (!enabled || noPassword) {
            return enabled;
        }
        String hash = Password.hash(password);
        boolean right = false;
        for (String known : passwords) {
            right |= Password.same(hash, known);
        }
        return right;
    }

    /** The rules that define this user, separated by spaces, as ACL LIST shows them after the name. */
    public String rules() {
        List<String> words = new ArrayList<>(flags());
        passwords.forEach(hash -> words.add("#" + hash));
        words.add(rights());
        return String.join(" ", words);
    }

    /** The user's permissions without its name and credentials, for {@link #ofRights}. */
    public String rights() {
        StringBuilder text = new StringBuilder(selectors.getFirst().shown());
        for (Selector selector : selectors.subList(1, selectors.size())) {
            text.append(" (").append(selector.shown()).append(')');
        }
        return text.toString();
    }

    /** Returns a user with the permissions from {@link #rights}, or without permissions if they cannot be parsed. */
    public static User ofRights(String name, String rights, CommandIndex index) {
        UserDraft draft = new UserDraft(name, index, false);
        List<String> rules = UserDraft.merge(List.of(rights.split(" ", -1)));
        if (rules == null || rules.stream().anyMatch(rule -> draft.apply(rule) != null)) {
            return create(name, index, false);
        }
        return draft.toUser();
    }

    /** The flags as ACL GETUSER shows them. */
    public List<String> flags() {
        List<String> flags = new ArrayList<>();
        flags.add(enabled ? "on" : "off");
        if (noPassword) {
            flags.add("nopass");
        }
        flags.add(sanitize ? "sanitize-payload" : "skip-sanitize-payload");
        return flags;
    }

    /** The permissions of each selector, as ACL GETUSER shows them. */
    public List<Shown> shownSelectors() {
        return selectors.stream()
                .map(s -> new Shown(
                        s.shownCommands(),
                        s.shownKeys(),
                        s.shownChannels(),
                        s.databases().equals(Databases.NONE)
                                ? ""
                                : s.databases().rule()))
                .toList();
    }

    public record Shown(String commands, String keys, String channels, String databases) {}

    /** Omits the password hashes, because records end up in logs. */
    @Override
    public String toString() {
        return "User[" + name + "]";
    }
}
