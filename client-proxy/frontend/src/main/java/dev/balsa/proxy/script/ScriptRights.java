package dev.balsa.proxy.script;

import dev.balsa.proto.acl.IndexAccess;
import dev.balsa.proto.acl.User;
import dev.balsa.proto.command.CommandEntry;
import dev.balsa.proto.internal.InternalCommand;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RequestBytes;

/**
 * Sends a restricted user's ACL permissions with a script, as {@code BALSA AS <user> <rights> <command...>}. The
 * commands that a script calls are known only when it runs, on every replica. The same holds for the indexes that an
 * FT command or a label query in a transaction uses. Stateless.
 */
public final class ScriptRights {
    private ScriptRights() {}

    /** Returns the request as its group receives it. */
    public static Args along(User user, CommandEntry entry, Args args) {
        if (IndexAccess.dependsOnIndex(user, entry, args)
                || entry.kind() == CommandEntry.Kind.LABELS && !user.unrestricted()) {
            return (entry.spec().isReadOnly() ? InternalCommand.AS_INDEX_USER_READ : InternalCommand.AS_INDEX_USER)
                    .args(user.name(), user.rights(), RequestBytes.words(args));
        }
        if (user.unrestricted() || !entry.runsScript()) {
            return args;
        }
        InternalCommand envelope = entry.spec().isReadOnly() ? InternalCommand.AS_USER_READ : InternalCommand.AS_USER;
        return envelope.args(user.name(), user.rights(), RequestBytes.words(args));
    }
}
