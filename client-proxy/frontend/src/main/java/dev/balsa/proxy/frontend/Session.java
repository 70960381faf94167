package dev.balsa.proxy.frontend;

import dev.balsa.proto.acl.User;
import dev.balsa.proto.internal.InternalCommand;
import dev.balsa.proxy.acl.Account;
import dev.balsa.proxy.acl.Users;
import dev.balsa.proxy.backend.Mode;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The state of a connection. Owned by its event loop; CLIENT LIST on other loops may read stale values. */
public final class Session {
    /** CLIENT REPLY. */
    public enum Replies {
        ON,
        OFF,
        SKIP_THIS,
        SKIP_NEXT
    }

    private static final int PROTECTED = 1;
    private static final int ANONYMOUS = 1 << 1;
    private static final int MONITORS = 1 << 2;
    private static final int LISTENS = 1 << 3;
    private static final int IN_TRANSACTION = 1 << 4;
    private static final int PROVISIONAL = 1 << 5;

    private final Mode mode;
    private final Users users;
    private final boolean local;
    private volatile int database;
    private volatile int protocol = 2;
    private volatile Account account;
    private volatile boolean readOnly;
    private volatile boolean noEvict;
    private volatile boolean noTouch;
    /** Flags for uncommon states, so that a single check decides whether a request needs further checks. */
    private volatile int unusual;

    private volatile String name = "";
    private volatile String libName = "";
    private volatile String libVersion = "";
    private boolean probesReplicaMode;
    private Replies replies = Replies.ON;
    private @Nullable String protectedModeError;
    /** Repeats the check of a provisional login. */
    private @Nullable Predicate<User> credential;
    /** The read of the users that was not done when the login was checked. */
    private UserReads.@Nullable Read awaited;

    private Predicate<User> mayReplicate = _ -> true;

    /** @param local true if the client is on this machine */
    public Session(Mode mode, boolean local, Users users) {
        this.mode = mode;
        this.local = local;
        this.users = users;
        this.account = users.defaultAccount();
        set(PROVISIONAL, !users.areConfirmed());
        set(ANONYMOUS, users.mustAuthenticate());
    }

    private void set(int bit, boolean on) {
        unusual = on ? unusual | bit : unusual & ~bit;
    }

    /** True if the client is authenticated and admitted, and is not monitoring, subscribed or in a transaction. */
    public boolean isUsual() {
        return unusual == 0;
    }

    /**
     * The error for a client that is admitted only if it authenticates as a process of the cluster, and has not done so
     * yet. Null if the client is admitted.
     */
    public @Nullable String protectedModeError() {
        return protectedModeError;
    }

    public void protectedModeError(String error) {
        protectedModeError = error;
        set(PROTECTED, true);
    }

    /** RESET: restores the state of a new connection, except for the library name and version. */
    public void reset() {
        database = 0;
        protocol = 2;
        account = users.defaultAccount();
        credential = null;
        awaited = null;
        set(PROVISIONAL, !users.areConfirmed());
        set(ANONYMOUS, users.mustAuthenticate());
        readOnly = false;
        noEvict = false;
        noTouch = false;
        name = "";
        replies = Replies.ON;
    }

    /** True in MONITOR mode. */
    public boolean monitors() {
        return (unusual & MONITORS) != 0;
    }

    public void monitors(boolean on) {
        set(MONITORS, on);
    }

    /** True if the client has subscriptions. */
    public boolean listens() {
        return (unusual & LISTENS) != 0;
    }

    public void listens(boolean any) {
        set(LISTENS, any);
    }

    /** True between MULTI and the end of the transaction. */
    public boolean isInTransaction() {
        return (unusual & IN_TRANSACTION) != 0;
    }

    public void inTransaction(boolean begun) {
        set(IN_TRANSACTION, begun);
    }

    public Mode mode() {
        return mode;
    }

    /** Returns whether the client may use DEBUG. */
    public boolean mayDebug(FrontendSettings settings) {
        return switch (settings.debugAccess()) {
            case NO -> false;
            case LOCAL -> local;
            case YES -> true;
        };
    }

    public int database() {
        return database;
    }

    public void database(int index) {
        database = index;
    }

    public int protocol() {
        return protocol;
    }

    public void protocol(int version) {
        protocol = version;
    }

    public boolean authenticated() {
        return (unusual & ANONYMOUS) == 0;
    }

    /** True if the client must authenticate before it can run other commands. */
    boolean mustAuthenticate() {
        return !authenticated() && users.mustAuthenticate();
    }

    /** The account whose permissions apply to the connection. */
    public Account account() {
        return account;
    }

    /**
     * Records a successful authentication as this user.
     *
     * @param check returns whether a user accepts the client's password or certificate
     * @param unfinished a read of the users that must confirm the login; null if the users were current
     */
    public void login(Account as, Predicate<User> check, UserReads.@Nullable Read unfinished) {
        account = as;
        protectedModeError = null;
        set(ANONYMOUS | PROTECTED, false);
        set(
                PROVISIONAL,
                (unfinished != null || isProvisional() || !users.areConfirmed())
                        && !users.links().isTrusted(as));
        credential = isProvisional() ? check : null;
        awaited = unfinished;
    }

    /** True if the login, or the absence of one, has not been checked against confirmed users. */
    public boolean isProvisional() {
        return (unusual & PROVISIONAL) != 0;
    }

    /** Repeats a provisional login with the users in force. Returns false if they refuse it. */
    public boolean reviewLogin() {
        // Read first, because the users are replaced before they are confirmed.
        boolean confirmed = users.areConfirmed() && (awaited == null || awaited.isDone());
        if (credential == null) {
            set(ANONYMOUS, users.mustAuthenticate());
        } else if (account.isDeleted() || !credential.test(account.user())) {
            return false;
        }
        if (confirmed) {
            credential = null;
            awaited = null;
            set(PROVISIONAL, false);
        }
        return true;
    }

    /** True if the client has logged in, and that is still to be confirmed. */
    public boolean hasProvisionalLogin() {
        return credential != null;
    }

    /** True if the read that will confirm or refuse the login is not overdue yet. */
    public boolean expectsConfirmation() {
        return awaited != null && (awaited.isDone() || awaited.remainingMillis() > 0);
    }

    /** Records that the connection receives the replication stream, for as long as its user meets the condition. */
    void replicatesWhile(Predicate<User> allowed) {
        mayReplicate = allowed;
    }

    public boolean hasLostReplication() {
        return !mayReplicate.test(account.user());
    }

    /** READONLY: followers may serve reads. */
    public boolean readOnly() {
        return readOnly;
    }

    public void readOnly(boolean value) {
        readOnly = value;
    }

    public boolean noEvict() {
        return noEvict;
    }

    public void noEvict(boolean value) {
        noEvict = value;
    }

    public boolean noTouch() {
        return noTouch;
    }

    public void noTouch(boolean value) {
        noTouch = value;
    }

    public String name() {
        return name;
    }

    public void name(String value) {
        name = value;
    }

    public String libName() {
        return libName;
    }

    public void libName(String value) {
        libName = value;
    }

    /** True if the client is another frontend, which handles the outcome of each forwarded command separately. */
    public boolean isFrontend() {
        return mode == Mode.CLUSTER
                && libName.equals(InternalCommand.PROXY_LIBRARY)
                && account().user().unrestricted();
    }

    /** True if the client would follow cluster commands although it is not configured as a cluster client. */
    public boolean detectsClusters() {
        return probesReplicaMode || libName.startsWith("SE.Redis") || name.contains("SE.Redis");
    }

    /** Records the question by which all versions of StackExchange.Redis reveal themselves in their handshake. */
    public void probesReplicaMode() {
        probesReplicaMode = true;
    }

    public String libVersion() {
        return libVersion;
    }

    public void libVersion(String value) {
        libVersion = value;
    }

    public Replies replies() {
        return replies;
    }

    public void replies(Replies value) {
        replies = value;
    }

    /** True if the reply to the next request is suppressed. */
    public boolean silent() {
        return replies == Replies.OFF || replies == Replies.SKIP_THIS;
    }

    /** Advances the CLIENT REPLY SKIP state after a command. SKIP applies to the command that follows it. */
    public void commandDone() {
        if (replies == Replies.SKIP_THIS) {
            replies = Replies.ON;
        } else if (replies == Replies.SKIP_NEXT) {
            replies = Replies.SKIP_THIS;
        }
    }
}
