package dev.balsa.proto.acl;

import dev.balsa.proto.command.CommandEntry;
import dev.balsa.proto.resp.Args;
import java.util.List;

/** The ACL check for search indexes, whose keys cannot be derived from a request. They cover database 0. Stateless. */
public final class IndexAccess {
    public static final String DENIED = "NOPERM User does not have the required permissions to query the index";

    private IndexAccess() {}

    /** Returns whether the request is an FT command whose permission depends on the definitions of the indexes. */
    public static boolean dependsOnIndex(User user, CommandEntry entry, Args args) {
        return entry.kind() == CommandEntry.Kind.SEARCH && !user.readsEveryKey(entry, args, 0);
    }

    /** Returns whether each prefix has a selector that allows both the request and all keys with that prefix. */
    public static boolean allows(User user, CommandEntry entry, Args args, List<String> prefixes) {
        boolean deletes = entry.name().equals("ft.del")
                || entry.name().equals("ft.dropindex") && args.count() > 2 && args.is(2, "DD");
        int access = deletes ? Pattern.BOTH : Pattern.READ;
        return user.unrestricted()
                || prefixes.stream()
                        .allMatch(prefix -> user.selectors().stream()
                                .anyMatch(one -> one.allowsPrefix(prefix, access)
                                        && one.check(entry, args, 0, new KeysUsed(true)) == null));
    }
}
