package dev.balsa.proxy.frontend;

import dev.balsa.proto.internal.InternalCommand;
import dev.balsa.proxy.acl.Account;
import dev.balsa.proxy.acl.Users;
import dev.balsa.proxy.backend.Mode;
import org.jspecify.annotations.Nullable;

/**
 * What a client has set up on its connection. Owned by the connection's loop; CLIENT LIST on other loops reads it as
 * it happens to be.
 */
public final class Session {
    /** CLIENT REPLY. */
    public enum Replies { ON, OFF, SKIP_THIS, SKIP_NEXT }

    private static final int STRANGER = 1;
    private static final int ANONYMOUS = 1 << 1;
    private static final int MONITORS = 1 << 2;
    private static final int LISTENS = 1 << 3;
    private static final int IN_TRANSACTION = 1 << 4;

    private final Mode mode;
    private final Users users;
    private final boolean local;
    private volatile int database;
    private volatile int protocol = 2;
    private volatile Account account;
    private volatile boolean readOnly;
    private volatile boolean noEvict;
    private volatile boolean noTouch;
    /** What few clients are or do, as bits: one look tells whether there is more to ask of a request. */
    private volatile int unusual;
    private volatile String name = "";
    private volatile String libName = "";
    private volatile String libVersion = "";
    private Replies replies = Replies.ON;
    private @Nullable String strangersError;

    /** @param local whether the client is on this machine */
    public Session(Mode mode, boolean local, Users users) {
        this.mode = mode;
        this.local = local;
        this.users = users;
        this.account = users.defaultAccount();
        set(ANONYMOUS, users.mustAuthenticate());
    }

    private void set(int bit, boolean on) {
        unusual = on ? unusual | bit : unusual & ~bit;
    }

    /**
     * Whether it is logged in and no stranger, has not asked for MONITOR, listens to nothing and is in no transaction.
     */
    public boolean isUsual() {
        return unusual == 0;
    }

    /**
     * What is answered to a client that is served only as another process of the cluster, which it has not shown to be
     * yet; null: it is served.
     */
    public @Nullable String strangersError() {
        return strangersError;
    }

    public void stranger(String error) {
        strangersError = error;
        set(STRANGER, true);
    }

    /** RESET: as after connecting; what library it is stays known. */
    public void reset() {
        database = 0;
        protocol = 2;
        account = users.defaultAccount();
        set(ANONYMOUS, users.mustAuthenticate());
        readOnly = false;
        noEvict = false;
        noTouch = false;
        name = "";
        replies = Replies.ON;
    }

    /** Whether it asked for MONITOR. */
    public boolean monitors() {
        return (unusual & MONITORS) != 0;
    }

    public void monitors(boolean on) {
        set(MONITORS, on);
    }

    /** Whether it listens to channels. */
    public boolean listens() {
        return (unusual & LISTENS) != 0;
    }

    public void listens(boolean any) {
        set(LISTENS, any);
    }

    /** Whether MULTI was said. */
    public boolean isInTransaction() {
        return (unusual & IN_TRANSACTION) != 0;
    }

    public void inTransaction(boolean begun) {
        set(IN_TRANSACTION, begun);
    }

    public Mode mode() {
        return mode;
    }

    /** Whether DEBUG may be used. */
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

    /** Whether it has to say who it is before it may do anything else. */
    boolean mustAuthenticate() {
        return !authenticated() && users.mustAuthenticate();
    }

    /** Whose rights the connection has. */
    public Account account() {
        return account;
    }

    /** The connection has proven to be this user. */
    public void login(Account as) {
        account = as;
        strangersError = null;
        set(ANONYMOUS | STRANGER, false);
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

    /** Whether the client is a frontend, which tells the outcomes of its clients' commands apart. */
    public boolean isFrontend() {
        return mode == Mode.CLUSTER && libName.equals(InternalCommand.PROXY_LIBRARY) && account().user().unrestricted();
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

    /** Whether the next request's reply goes nowhere. */
    public boolean silent() {
        return replies == Replies.OFF || replies == Replies.SKIP_THIS;
    }

    /** A command was executed: SKIP means the one after it. */
    public void commandDone() {
        if (replies == Replies.SKIP_THIS) {
            replies = Replies.ON;
        } else if (replies == Replies.SKIP_NEXT) {
            replies = Replies.SKIP_THIS;
        }
    }
}
