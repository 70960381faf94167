package dev.balsa.proxy.connection;

import dev.balsa.proxy.acl.Account;
import dev.balsa.proxy.acl.UserLimits;
import dev.balsa.proxy.backend.Mode;
import dev.balsa.proxy.frontend.Session;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Applies the {@link UserLimits} to one connection. A command above the rate waits, and the connection is not read
 * meanwhile. Owned by the connection's event loop.
 */
final class UserGate {
    private final Connection client;
    private final UserLimits limits;

    /** The account for which the connection is counted; null before a login. */
    private @Nullable Account counted;

    /** True if the next command has reserved its time. */
    private boolean isReserved;

    private long reservedNanos;

    UserGate(Connection client) {
        this.client = client;
        this.limits = client.frontend().settings().userLimits();
    }

    /** Counts the connection for the user of a login. Returns false, and changes nothing, at the user's limit. */
    boolean tryLogIn(Account account) {
        // Links between processes may log in as the default user.
        boolean mayBeLink =
                client.session().mode() == Mode.CLUSTER && account.name().equals("default");
        if (account.equals(counted)) {
            return true;
        } else if (!mayBeLink && !limits.tryConnect(account)) {
            return false;
        }
        logOut();
        counted = mayBeLink ? null : account;
        return true;
    }

    void logOut() {
        if (counted != null) {
            var _ = counted.connected(-1);
            counted = null;
        }
    }

    /** Returns whether the commands of the connection must pass {@link #holds} one by one. */
    boolean isLimited() {
        return quota() != null;
    }

    private UserLimits.@Nullable Quota quota() {
        Session session = client.session();
        UserLimits.Quota quota = limits.of(session.account());
        return quota == null || session.isFrontend() || !session.authenticated() ? null : quota;
    }

    /** Returns whether the next command must wait. If so, a retry is scheduled. */
    boolean holds() {
        UserLimits.Quota quota = quota();
        if (quota == null) {
            return false;
        }
        long now = System.nanoTime();
        if (!isReserved) {
            isReserved = true;
            reservedNanos = quota.reserve(now);
            if (reservedNanos - now > 0) {
                var _ = client.loop().loop().schedule(client::markDirty, reservedNanos - now, TimeUnit.NANOSECONDS);
            }
        }
        return reservedNanos - now > 0;
    }

    /** Called when the command has been executed or rejected. */
    void passed() {
        isReserved = false;
    }
}
