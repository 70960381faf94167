package dev.balsa.proto.acl;

import dev.balsa.proto.command.CommandEntry;
import dev.balsa.proto.resp.Args;
import org.jspecify.annotations.Nullable;

/** The ACL check for search indexes, whose keys cannot be derived from a request. Stateless. */
public final class IndexAccess {
    public static final String DENIED = "NOPERM User does not have the required permissions to query the index";

    private IndexAccess() {}

    /** Returns the error for a search in a transaction or a script, which needs the right to read all keys; or null. */
    public static @Nullable String deniedInline(User user, CommandEntry entry, Args args) {
        return entry.kind() == CommandEntry.Kind.SEARCH && !user.readsEveryKey(entry, args) ? DENIED : null;
    }
}
