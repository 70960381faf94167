package dev.balsa.proto.acl;

import dev.balsa.proto.command.CommandEntry;
import dev.balsa.proto.resp.Args;
import org.jspecify.annotations.Nullable;

/** The ACL check for SORT's BY and GET, whose keys cannot be derived from the request. Stateless. */
public final class SortAccess {
    private SortAccess() {}

    /** Returns the error line if the user lacks permission for the request's patterns, otherwise null. */
    public static @Nullable String denied(User user, CommandEntry entry, Args args, int database) {
        return denied(user, entry, args, database, true);
    }

    /** @param exactKeys false in a logged script below cluster version 4 */
    public static @Nullable String denied(User user, CommandEntry entry, Args args, int database, boolean exactKeys) {
        if (!entry.name().equals("sort") && !entry.name().equals("sort_ro")) {
            return null;
        }
        for (int i = 2; i + 1 < args.count(); i++) {
            boolean by = args.is(i, "BY");
            boolean leads = by && args.text(i + 1).indexOf('*') >= 0
                    || args.is(i, "GET") && !args.text(i + 1).equals("#");
            if (leads && !user.readsEveryKey(entry, args, database, exactKeys)) {
                return "ERR " + (by ? "BY" : "GET") + " option of SORT denied due to insufficient ACL permissions.";
            }
            if (args.is(i, "LIMIT")) {
                i += 2;
            } else if (by || args.is(i, "GET") || args.is(i, "STORE")) {
                i++;
            }
        }
        return null;
    }
}
