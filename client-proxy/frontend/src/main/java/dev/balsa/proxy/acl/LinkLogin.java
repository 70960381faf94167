package dev.balsa.proxy.acl;

import dev.balsa.proto.acl.User;
import dev.balsa.proxy.transport.LinkSecret;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/*
 * A link has all permissions, so its proof must be for a credential that currently has all permissions:
 *
 *     proof of                         is accepted
 *     cluster-secret                   always; no password is accepted then
 *     cluster-alternate-secret         always
 *     requirepass, or no password      while the default user accepts it and is unrestricted
 *     the same, as it was at start     from the address of a member, which cannot learn a new password
 *
 * A link that relies on a password is closed when the password stops being valid. Because of the last row, a cluster of
 * several nodes refuses to revoke that password.
 */

/** Decides whether a connection may act as another process of the cluster. Thread-safe. */
public final class LinkLogin {
    private final Account trusted;
    private final Supplier<User> defaultUser;
    private final Map<String, Account> byPassword = new HashMap<>();
    /** Lets this process log in at its own port. */
    private final String ownSecret = UUID.randomUUID().toString();

    private volatile String secret = "";
    private volatile String alternateSecret = "";
    private volatile boolean dedicated;
    private volatile String requirepass = "";

    LinkLogin(User unrestricted, Supplier<User> defaultUser) {
        this.trusted = new Account(unrestricted);
        this.defaultUser = defaultUser;
    }

    /** @param isDedicated true for {@code cluster-secret}, false for the default user's password at startup */
    public void secret(String value, boolean isDedicated) {
        secret = value;
        dedicated = isDedicated;
    }

    public void alternateSecret(String value) {
        alternateSecret = value;
    }

    /** Sets the password that links may prove while the default user accepts it. */
    public void requirepass(String password) {
        requirepass = password;
    }

    /** Returns whether the secret that the process started with is still a valid credential. */
    public boolean isSecretValid() {
        return dedicated || grantsAll(secret);
    }

    /** Returns the secret for the links of a standalone server, which connect to the server itself. */
    public String standaloneSecret() {
        return isSecretValid() ? secret : ownSecret;
    }

    /**
     * @param fromMember whether the connection comes from the address of a member of a cluster of several nodes
     * @param keptOut whether protected mode refuses anonymous clients from that address
     * @return null if the connection is not accepted as a link
     */
    public @Nullable Account authenticate(byte[] proof, BooleanSupplier fromMember, boolean keptOut) {
        boolean known = proves(proof, secret);
        if (proves(proof, ownSecret)
                || !alternateSecret.isEmpty() && proves(proof, alternateSecret)
                || known && (dedicated || fromMember.getAsBoolean())) {
            return trusted;
        }
        String password = known ? secret : requirepass;
        return dedicated || keptOut || !proves(proof, password) ? null : account(password);
    }

    /** Returns whether the account is that of a link whose login does not depend on the users. */
    public boolean isTrusted(Account account) {
        return account == trusted;
    }

    private synchronized @Nullable Account account(String password) {
        return grantsAll(password) ? byPassword.computeIfAbsent(password, _ -> new Account(trusted.user())) : null;
    }

    /** Deletes and returns the accounts of links whose password the default user no longer accepts. */
    synchronized List<Account> revoke() {
        List<Account> revoked = new ArrayList<>();
        for (String password : List.copyOf(byPassword.keySet())) {
            if (!grantsAll(password)) {
                revoked.add(byPassword.remove(password));
            }
        }
        revoked.forEach(Account::delete);
        return revoked;
    }

    private boolean grantsAll(String password) {
        return grantsAll(defaultUser.get(), password);
    }

    static boolean grantsAll(User user, String password) {
        return user.unrestricted()
                && user.enabled()
                && (user.noPassword()
                        || !password.isEmpty() && user.accepts(password.getBytes(StandardCharsets.UTF_8)));
    }

    private static boolean proves(byte[] proof, String secret) {
        return MessageDigest.isEqual(LinkSecret.proof(secret), proof);
    }
}
