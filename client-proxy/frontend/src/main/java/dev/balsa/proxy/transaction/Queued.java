package dev.balsa.proxy.transaction;

import dev.balsa.proto.acl.User;
import dev.balsa.proto.command.CommandEntry;
import dev.balsa.proto.command.CommandFlag;
import dev.balsa.proto.resp.Args;
import dev.balsa.proxy.script.ScriptRights;
import java.util.List;

/**
 * A command that waits for EXEC. Immutable.
 *
 * @param own whether the connection answers it itself
 * @param denied the error that is its reply; empty: it runs
 */
record Queued(CommandEntry entry, Args args, int database, boolean own, String denied) {
    Queued deny(String line) {
        return new Queued(entry, args, database, true, line);
    }

    /** Appends what groups execute; returns whether any of it is refused where there is no memory. */
    static boolean append(List<Queued> queue, User user, RequestBuilder words) {
        boolean denied = false;
        for (Queued one : queue) {
            if (one.own) {
                continue;
            }
            denied |= one.entry.spec().has(CommandFlag.DENYOOM);
            words.add(Integer.toString(one.database));
            Args sent = ScriptRights.along(user, one.entry, one.args);
            words.add(Integer.toString(sent.count()));
            words.addAll(sent);
        }
        return denied;
    }
}
