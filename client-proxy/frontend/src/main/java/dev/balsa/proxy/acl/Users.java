package dev.balsa.proxy.acl;

import dev.balsa.proto.acl.RuleError;
import dev.balsa.proto.acl.User;
import dev.balsa.proto.acl.UserDraft;
import dev.balsa.proto.command.CommandIndex;
import dev.balsa.proto.resp.Args;
import dev.balsa.proxy.config.ConfigText;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The ACL users of a process. They come from its configuration (version 0) until the cluster has a definition, and
 * follow that definition afterwards. Thread-safe: changes are serialized, reads take no lock.
 */
public final class Users {
    /** How far a process can rely on its users. A starting node passes through the states in this order. */
    public enum State {
        /** No other node has been asked yet. */
        UNKNOWN,
        /** The users are the newest of the reachable nodes, but no quorum has confirmed them. */
        PROVISIONAL,
        /** The users include every change that was committed before the process started. */
        CONFIRMED
    }

    private final ConcurrentSkipListMap<String, Account> accounts = new ConcurrentSkipListMap<>();
    private final Account ofDefault;
    private volatile CommandIndex index;
    private volatile long version;
    private volatile State state = State.CONFIRMED;
    private volatile boolean newUsersHaveAllChannels;
    private volatile String unsafe = "";
    private final LinkLogin links;
    private String requirepass = "";
    private BiConsumer<Account, User> listener = (_, _) -> {};

    /** Starts with only the default user, which has all permissions and no password. */
    public Users(CommandIndex index) {
        this.index = index;
        ofDefault = new Account(newDefault());
        accounts.put(User.DEFAULT, ofDefault);
        links = new LinkLogin(newDefault(), ofDefault::user);
    }

    private User newDefault() {
        UserDraft draft = new UserDraft(User.DEFAULT, index, false);
        List.of("+@all", "~*", "&*", "on", "nopass").forEach(draft::apply);
        return draft.toUser();
    }

    /** Sets the listener for changed or deleted users. It gets the previous rules, on the changing thread. */
    public synchronized void onChange(BiConsumer<Account, User> changed) {
        listener = changed;
    }

    /** {@code acl-pubsub-default}: whether a new user may use all channels. */
    public void newUsersHaveAllChannels(boolean all) {
        newUsersHaveAllChannels = all;
    }

    public boolean newUsersHaveAllChannels() {
        return newUsersHaveAllChannels;
    }

    /** Sets the reason why users cannot be defined in this process; empty if they can. */
    public void unsafe(String why) {
        unsafe = why;
    }

    // -- queries ------------------------------------------------------------------------------------------------

    public State state() {
        return state;
    }

    public boolean areConfirmed() {
        return state == State.CONFIRMED;
    }

    public Account defaultAccount() {
        return ofDefault;
    }

    /** Returns whether a connection must authenticate before it can run commands. */
    public boolean mustAuthenticate() {
        User user = ofDefault.user();
        return !user.noPassword() || !user.enabled();
    }

    public @Nullable Account find(String name) {
        return accounts.get(name);
    }

    /** Returns all accounts, sorted by name. */
    public Collection<Account> all() {
        return Collections.unmodifiableCollection(accounts.values());
    }

    /** Returns the account if the password is correct, or null on any failure. */
    public @Nullable Account authenticate(String name, byte[] password) {
        Account account = accounts.get(name);
        return account != null && account.user().accepts(password) ? account : null;
    }

    /** The login of nodes and proxies, which check their clients' permissions and are not listed as users. */
    public LinkLogin links() {
        return links;
    }

    public synchronized Definition definition() {
        TreeMap<String, String> rules = new TreeMap<>();
        accounts.forEach((name, account) -> rules.put(name, account.user().rules()));
        return new Definition(version, rules);
    }

    public long version() {
        return version;
    }

    // -- users from the configuration ---------------------------------------------------------------------------

    /**
     * {@code requirepass}: the default user's password, empty for none.
     *
     * @return null, or the reason why it cannot be changed
     */
    public synchronized @Nullable String requirepass(String password) {
        if (password.equals(requirepass)) {
            return null;
        }
        if (version > 0) {
            return "the cluster's users are managed with ACL commands: use ACL SETUSER default resetpass and >password";
        }
        if (!unsafe.isEmpty() && !password.isEmpty()) {
            return unsafe;
        }
        requirepass = password;
        links.requirepass(password);
        UserDraft draft = draft(ofDefault.user());
        apply(draft, List.of("resetpass", password.isEmpty() ? "nopass" : ">" + ConfigText.latin(password)));
        replace(ofDefault, draft.toUser());
        return null;
    }

    /**
     * Applies a {@code user} line of a configuration or an ACL file.
     *
     * @param words the name and its rules
     * @return null, or the error message
     */
    public synchronized @Nullable String configure(List<String> words) {
        String name = words.getFirst();
        boolean isDefault = name.equals(User.DEFAULT);
        if (!UserDraft.isName(name)) {
            return "Spaces not allowed in ACL usernames";
        }
        if (accounts.containsKey(name) && !isDefault) {
            return "Duplicate user found. A user can only be defined once in config files";
        }
        UserDraft draft = new UserDraft(name, index, newUsersHaveAllChannels);
        List<String> merged = UserDraft.merge(words.subList(1, words.size()));
        String problem =
                merged == null ? "Unmatched parenthesis in selector definition." : applyConfigured(draft, merged);
        if (problem != null) {
            return problem;
        }
        if (isDefault) {
            replace(ofDefault, draft.toUser());
        } else {
            accounts.put(name, new Account(draft.toUser()));
        }
        return null;
    }

    // -- users from the cluster ---------------------------------------------------------------------------------

    /** Changes the state, and lets every connection review its login. */
    public synchronized void enter(State next) {
        state = next;
        accounts.values().forEach(account -> listener.accept(account, account.user()));
    }

    /** Adopts a definition even if it is older than the current one. */
    public synchronized void revertTo(Definition definition) {
        version = definition.version();
        put(definition);
    }

    /** Adopts the cluster's definition if it is newer than the current one. */
    public synchronized void take(Definition newer) {
        if (newer.version() <= version) {
            return;
        }
        version = newer.version();
        put(newer);
    }

    /**
     * Adopts the users that another process has from its configuration. Users defined only here and the local
     * {@code requirepass} are kept.
     */
    public synchronized void takeConfigured(Definition other) {
        if (version > 0 || other.version() > 0) {
            return;
        }
        other.rules().forEach((name, rules) -> {
            if (!name.equals(User.DEFAULT) || requirepass.isEmpty()) {
                put(name, rules);
            }
        });
    }

    private void put(Definition all) {
        for (Account account : List.copyOf(accounts.values())) {
            if (!all.rules().containsKey(account.name()) && account != ofDefault) {
                accounts.remove(account.name());
                account.delete();
                listener.accept(account, account.user());
            }
        }
        all.rules().forEach(this::put);
    }

    private void put(String name, String rules) {
        Account account = accounts.get(name);
        if (account != null && account.user().rules().equals(rules)) {
            return;
        }
        User user = read(name, rules);
        if (account == null) {
            accounts.put(name, new Account(user));
        } else {
            replace(account, user);
        }
    }

    private void replace(Account account, User now) {
        User before = account.user();
        account.user(now);
        listener.accept(account, before);
        links.revoke().forEach(link -> listener.accept(link, link.user()));
    }

    /** Skips rules for commands that this process does not know, which come from a newer release. */
    private User read(String name, String rules) {
        UserDraft draft = new UserDraft(name, index, false);
        List<String> merged = UserDraft.merge(List.of(rules.split(" ", -1)));
        for (String rule : merged == null ? List.<String>of() : merged) {
            var _ = draft.apply(rule);
        }
        return draft.toUser();
    }

    /** Re-evaluates all rules against a new command table. */
    public synchronized void commands(CommandIndex now) {
        index = now;
        for (Account account : accounts.values()) {
            account.user(read(account.name(), account.user().rules()));
        }
    }

    // -- changes that the cluster must commit -------------------------------------------------------------------

    /** ACL SETUSER. */
    public synchronized Plan planSet(String name, List<String> words) {
        if (!UserDraft.isName(name)) {
            return new Plan.Refused("ERR Usernames can't contain spaces or null characters");
        }
        List<String> merged = UserDraft.merge(words);
        if (merged == null) {
            return new Plan.Refused(
                    "ERR Unmatched parenthesis in acl selector starting at " + quoted(UserDraft.unclosed(words)) + ".");
        }
        Account account = accounts.get(name);
        UserDraft draft = account == null ? new UserDraft(name, index, newUsersHaveAllChannels) : draft(account.user());
        String problem = apply(draft, merged);
        if (problem != null) {
            return new Plan.Refused("ERR " + problem);
        }
        SortedMap<String, String> rules = base();
        rules.put(name, draft.toUser().rules());
        return planned(rules, 0);
    }

    /** ACL DELUSER. */
    public synchronized Plan planDelete(List<String> names) {
        if (names.contains(User.DEFAULT)) {
            return new Plan.Refused("ERR The 'default' user cannot be removed");
        }
        SortedMap<String, String> rules = base();
        Set<String> deleted = new TreeSet<>(names);
        deleted.retainAll(accounts.keySet());
        deleted.forEach(name -> rules.put(name, ""));
        return planned(rules, deleted.size());
    }

    /** ACL LOAD: replaces all users with the given ones. */
    public synchronized Plan planReplace(Users others) {
        SortedMap<String, String> rules = base();
        accounts.keySet().forEach(name -> rules.put(name, ""));
        rules.putAll(others.definition().rules());
        return planned(rules, 0);
    }

    private Plan planned(SortedMap<String, String> rules, int deleted) {
        return unsafe.isEmpty() ? new Plan.Change(version, rules, deleted) : new Plan.Refused("ERR " + unsafe);
    }

    /** The first change includes every user, because the cluster has none yet. */
    private SortedMap<String, String> base() {
        return version == 0 ? new TreeMap<>(definition().rules()) : new TreeMap<>();
    }

    private UserDraft draft(User from) {
        return new UserDraft(from, index, newUsersHaveAllChannels);
    }

    /** Like {@link #apply}, but for logging: the error hides any rule that could be a password. */
    private static @Nullable String applyConfigured(UserDraft draft, List<String> rules) {
        for (int i = 0; i < rules.size(); i++) {
            String rule = rules.get(i);
            String problem = apply(draft, List.of(rule));
            if (problem != null) {
                boolean isKeyOrCommand = "~%&+-@(".indexOf(rule.charAt(0)) >= 0;
                return isKeyOrCommand ? problem : problem.replace(quoted(rule), "number " + (i + 1));
            }
        }
        return null;
    }

    private static @Nullable String apply(UserDraft draft, List<String> rules) {
        for (String rule : rules) {
            RuleError error = draft.apply(rule);
            if (error != null) {
                return "Error in ACL SETUSER modifier " + quoted(rule) + ": " + error.text();
            }
        }
        return null;
    }

    private static String quoted(String rule) {
        return "'" + Args.cText(rule) + "'";
    }
}
