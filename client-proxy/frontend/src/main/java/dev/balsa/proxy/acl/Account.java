package dev.balsa.proxy.acl;

import dev.balsa.proto.acl.User;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A stable handle for a user, which connections keep while the user's rules change. Thread-safe: the rules are replaced
 * as a whole.
 */
public final class Account {
    private final String name;
    private final AtomicInteger connections = new AtomicInteger();
    private volatile User user;
    private volatile boolean deleted;

    Account(User user) {
        this.name = user.name();
        this.user = user;
    }

    public String name() {
        return name;
    }

    /** The rules in force. */
    public User user() {
        return user;
    }

    void user(User now) {
        user = now;
    }

    /** Adds to the number of this process's connections that have logged in as the user, and returns the result. */
    public int connected(int more) {
        return connections.addAndGet(more);
    }

    /** True if the user was deleted; its connections are being closed. */
    public boolean isDeleted() {
        return deleted;
    }

    void delete() {
        deleted = true;
    }
}
