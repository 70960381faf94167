package dev.balsa.proxy.acl;

import dev.balsa.proto.acl.RuleError;
import dev.balsa.proto.acl.User;
import dev.balsa.proto.acl.UserDraft;
import dev.balsa.proto.command.CommandIndex;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespReply;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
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

    /** The reason why a proxy refuses to change the default user's password. */
    public static final String OWN_PASSWORD = "this proxy has its own requirepass, which would stay valid: change it in"
            + " the configuration of the proxy, or send the command to a node to change the password of the nodes";

    private static final String IS_SECRET =
            "the default user's password is also the secret between the nodes, and would"
                    + " stay valid as that: first give the nodes a cluster-secret that differs from it";

    private final ConcurrentSkipListMap<String, Account> accounts = new ConcurrentSkipListMap<>();
    private final Account ofDefault;
    private volatile CommandIndex index;
    private volatile long version;
    private volatile State state = State.CONFIRMED;
    private volatile boolean newUsersHaveAllChannels;
    private volatile String unsafe = "";
    private volatile Supplier<String> secretOfMembers = () -> "";
    private final LinkLogin links;
    private final UserHistory history = new UserHistory();
    private final ConfiguredUsers configured = new ConfiguredUsers(history);
    /** True once the process has learned that the cluster has no definition yet. */
    private boolean knewNoChange;
    /** The {@code requirepass} of a proxy, empty for none. */
    private String proxyPassword = "";
    /** The rules that the nodes have for the default user, if {@link #proxyPassword} can hide them. */
    private @Nullable String defaultOfNodes;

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

    public String unsafe() {
        return unsafe;
    }

    /** @param secret returns the secret that nodes accept from each other whatever the users are; empty for none */
    public void secretOfMembers(Supplier<String> secret) {
        secretOfMembers = secret;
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

    /** Returns the users as the nodes have them, without the own password of a proxy. */
    public synchronized Definition definition() {
        TreeMap<String, String> rules = new TreeMap<>();
        accounts.forEach((name, account) -> rules.put(name, account.user().rules()));
        if (defaultOfNodes != null) {
            rules.put(User.DEFAULT, defaultOfNodes);
        }
        return new Definition(version, rules);
    }

    public long version() {
        return version;
    }

    // -- users from the configuration ---------------------------------------------------------------------------

    public ConfiguredUsers configured() {
        return configured;
    }

    /** {@code requirepass} at the start: the default user's password, empty for none. */
    public synchronized void requirepass(String password) {
        links.requirepass(password);
        put(User.DEFAULT, defaultRules(password));
    }

    /** Returns the rules of a default user that only {@code requirepass} defines. */
    public String defaultRules(String requirepass) {
        return withPassword(newDefault().rules(), requirepass);
    }

    private static String withPassword(String rules, String requirepass) {
        return UserParts.of(rules)
                .withPasswords(List.of(UserParts.password(requirepass)))
                .rules();
    }

    /** Sets the {@code requirepass} of a proxy, before it gets the users of the nodes. */
    public synchronized void proxyPassword(String password) {
        proxyPassword = password;
    }

    /**
     * Returns whether this is a proxy whose {@code requirepass} replaces the password of the nodes. One that the nodes
     * have ever had is only a copy, which must not outlast its revocation. Without a complete history, it may be one.
     */
    public synchronized boolean hasOwnPassword() {
        if (defaultOfNodes == null) {
            return false;
        }
        String own = UserParts.password(proxyPassword);
        return (version == 0 || history.isComplete())
                && !history.contains(User.DEFAULT, own)
                && !UserParts.of(defaultOfNodes).passwords().contains(own);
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
        knewNoChange |= next == State.CONFIRMED && version == 0;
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
        if (version == 0 && knewNoChange) {
            history.markComplete();
        }
        history.addChanges(version > 0 || knewNoChange ? definition().rules() : Map.of(), newer.rules());
        version = newer.version();
        put(newer);
    }

    /** Adopts the reply of the metadata group to a change. Returns false if the change needs a new plan. */
    public synchronized boolean takeOutcome(Plan.Change change, List<RespReply> reply) {
        boolean done = reply.getFirst() instanceof RespReply.Int(long flag) && flag != 0;
        knewNoChange |= done && change.expected() == 0;
        Definition committed = Definition.of(reply.subList(1, reply.size()));
        if (committed.version() >= change.expected()) {
            take(committed);
        } else {
            // The group has lost changes that this process had adopted.
            revertTo(
                    committed.version() > 0
                            ? committed
                            : new Definition(0, definition().rules()));
        }
        return done;
    }

    /** Adopts the users that a node has from its configuration. */
    public synchronized void takeConfigured(Definition other) {
        if (version == 0 && other.version() == 0) {
            history.addChanges(knewNoChange ? definition().rules() : Map.of(), other.rules());
            knewNoChange = true;
            put(other);
        }
    }

    /** Adds the history of a node, or that of the last run, to that of this process. */
    public synchronized void takeHistory(UserRecord of) {
        history.merge(of.history());
        if (defaultOfNodes != null) {
            put(User.DEFAULT, defaultOfNodes);
        }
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

    private void put(String name, String given) {
        String rules = name.equals(User.DEFAULT) && !proxyPassword.isEmpty() ? atProxy(given) : given;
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

    /** Returns the rules of the default user at a proxy with {@code requirepass}, which never serves without one. */
    private String atProxy(String ofNodes) {
        defaultOfNodes = ofNodes;
        if (version == 0) {
            return defaultRules(proxyPassword);
        }
        return hasOwnPassword() || UserParts.of(ofNodes).needsNoPassword()
                ? withPassword(ofNodes, proxyPassword)
                : ofNodes;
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
        Definition now = definition();
        String before = now.rules().get(name);
        UserDraft draft = before == null
                ? new UserDraft(name, index, newUsersHaveAllChannels)
                : new UserDraft(read(name, before), index, newUsersHaveAllChannels);
        String problem = apply(draft, merged);
        if (problem != null) {
            return new Plan.Refused("ERR " + problem);
        }
        if (name.equals(User.DEFAULT) && hasOwnPassword() && merged.stream().anyMatch(Users::concernsPassword)) {
            return new Plan.Refused("ERR " + OWN_PASSWORD);
        }
        return planned(now, Map.of(name, draft.toUser().rules()));
    }

    private static boolean concernsPassword(String rule) {
        return rule.matches("(?is)[<>#!].*|nopass|resetpass|reset");
    }

    /** CONFIG SET requirepass. */
    public synchronized Plan planRequirepass(String password) {
        return keepingSecret(
                definition(), Map.of(User.DEFAULT, withPassword(ofDefault.user().rules(), password)));
    }

    /** ACL DELUSER. */
    public synchronized Plan planDelete(List<String> names) {
        if (names.contains(User.DEFAULT)) {
            return new Plan.Refused("ERR The 'default' user cannot be removed");
        }
        Map<String, String> rules = new TreeMap<>();
        names.stream().filter(accounts::containsKey).forEach(name -> rules.put(name, ""));
        return planned(definition(), rules);
    }

    /** ACL LOAD: replaces all users with the given ones. */
    public synchronized Plan planReplace(Map<String, String> others) {
        Map<String, String> rules = new TreeMap<>(others);
        accounts.keySet().forEach(name -> rules.putIfAbsent(name, ""));
        return planned(definition(), rules);
    }

    private Plan planned(Definition now, Map<String, String> changes) {
        return unsafe.isEmpty() ? keepingSecret(now, changes) : new Plan.Refused("ERR " + unsafe);
    }

    /** Refuses a revocation that would not hold, because the password also opens links with all permissions. */
    private Plan keepingSecret(Definition now, Map<String, String> changes) {
        String secret = secretOfMembers.get();
        String rules = changes.get(User.DEFAULT);
        User before = read(User.DEFAULT, now.rules().getOrDefault(User.DEFAULT, ""));
        return rules != null
                        && !before.noPassword()
                        && LinkLogin.grantsAll(before, secret)
                        && !LinkLogin.grantsAll(read(User.DEFAULT, rules), secret)
                ? new Plan.Refused("ERR " + IS_SECRET)
                : Plan.Change.of(now, changes);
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
