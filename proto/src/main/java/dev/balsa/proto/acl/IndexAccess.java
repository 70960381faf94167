package dev.balsa.proto.acl;

import dev.balsa.proto.command.CommandEntry;
import dev.balsa.proto.resp.Args;
import java.util.List;
import java.util.function.Predicate;

/**
 * The ACL check for the indexes of search, which cover database 0, and of the labels of time series. The keys cannot be
 * derived from such a request. Stateless.
 */
public final class IndexAccess {
    public static final String DENIED = "NOPERM User does not have the required permissions to query the index";

    private IndexAccess() {}

    /** Returns whether the request is an FT command whose permission depends on the definitions of the indexes. */
    public static boolean dependsOnIndex(User user, CommandEntry entry, Args args) {
        return entry.kind() == CommandEntry.Kind.SEARCH && !user.readsEveryKey(entry, args, 0);
    }

    /** Returns whether the request is a label query whose permission depends on the series that match. */
    public static boolean dependsOnLabels(User user, CommandEntry entry, Args args, int database) {
        return entry.kind() == CommandEntry.Kind.LABELS && !user.readsEveryKey(entry, args, database);
    }

    /** Returns a test for the keys that may be read by a selector that allows the request. */
    public static Predicate<byte[]> readableKeys(User user, CommandEntry entry, Args args, int database) {
        List<Pattern> patterns = user.selectors().stream()
                .filter(one -> one.check(entry, args, database, new KeysUsed(true)) == null)
                .flatMap(one -> one.keys().stream())
                .filter(pattern -> (pattern.access() & Pattern.READ) != 0)
                .toList();
        return key -> patterns.stream().anyMatch(pattern -> pattern.matches(key));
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
