package dev.balsa.proxy.command;

import dev.balsa.proxy.acl.Account;
import dev.balsa.proxy.frontend.Client;
import org.jspecify.annotations.Nullable;

/** The client whose command is executing, as seen by commands about its own connection. Called on its event loop. */
public interface Caller extends Client {
    /** The client's tracking state, created on first use. */
    Tracking tracking();

    /** Like {@link #tracking}, but null if the client has never used tracking. */
    @Nullable
    Tracking trackingOrNull();

    /** Called after a login or logout, to lift or apply the stricter limits for unauthenticated clients. */
    void sessionChanged();

    /** RESET: restores the state of a new connection. */
    void reset();

    /** Counts the connection for the user of a login. Returns false if the user has reached its limit. */
    boolean tryLogIn(Account account);
}
